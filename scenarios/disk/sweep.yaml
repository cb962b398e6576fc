# For `squall sweep disk/sweep`. The nodes take snapshots, n3 installs one, and the values are so
# large that every node rewrites its log.
# Fails with: snapshot_never_synced
version: 1
name: sweep
description: Snapshots, the installation of one, and the rewrite of the log.
tags: [disk, sweep]
needs: [snapshot_threshold, squall_files]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 4, trailing_entries: 0}
steps:
  - elect: n1
  - put: {key: x, value: first}
  - agree: {nodes: 3, times: 5, value_size: 900000}
  - {fault: kill, target: n3}
  - put: {key: agree, value: small, times: 5}
  - restart: n3
  - agree: {nodes: 3}
  - expect: {messages: {type: install_snapshot, at_least: 1}}
  - {fault: power_loss, target: n2, loses: all, restart_after: 0ms}
