# All nodes crash after the first entries of their logs were compacted. They restart from their
# snapshots and the entries after them.
# Fails with: log_replayed_over_snapshot
version: 1
name: restart from snapshot
description: All nodes have the acknowledged state after the restart, and continue from there.
tags: [snapshot, crash]
needs: [snapshot_threshold]
points: [snapshot.restart]
cluster: {nodes: 3, snapshot_threshold: 50, trailing_entries: 10}
workload: {clients: 6, rate: 300, mix: {append: 60, read: 20, cas: 20}}
steps:
  - wait_for: {leader: stable}
  - {wait_for: {snapshot: {of: all, log_index: 200}, timeout: 10s}, if_supported: true}
  - {name: a server shows its snapshot only by sending it, fault: kill, target: n3}
  - put: {key: filler, past_snapshot: true}
  - {name: a server may compact only now and then, sleep: 300ms}
  - {name: all nodes crash, fault: kill, target: all}
  - restart: all
  - {name: they loaded their snapshots, wait_for: {snapshot: {of: all, log_index: 200}, timeout: 1s}, if_supported: true}
  - wait_for: {leader: stable}
  - agree: {nodes: 3}
  - sleep: 500ms
