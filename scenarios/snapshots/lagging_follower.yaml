# While a follower is down, the others compact the entries that it misses. After its restart it
# receives a snapshot in many chunks, and then the rest of the log.
# Fails with: installed_state_not_loaded, log_never_compacted
version: 1
name: lagging follower
description: The follower installs the snapshot and agrees with the others.
tags: [snapshot, crash]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 50, trailing_entries: 0, snapshot_chunk_bytes: 64}
workload: {clients: 6, rate: 300, value_size: 40, mix: {append: 80, put: 10, read: 10}}
steps:
  - wait_for: {leader: stable}
  - {name: a follower crashes, fault: kill, id: down, target: n3}
  - {wait_for: {snapshot: {of: leader, log_index: 300}, timeout: 10s}, if_supported: true}
  - {name: chunks are slow, fault: delay, latency: 2ms, dst: down, messages: [install_snapshot]}
  - include: parts/fall_behind.yml
  - heal: snapshot
  - {name: the follower has the state, wait_for: {snapshot: {of: down, log_index: 300}}, if_supported: true}
  - name: it arrived in many chunks
    only_if: {snapshot: {of: down, log_index: 300}}
    expect: {messages: {type: install_snapshot, at_least: 20}}
    premise: true
    if_supported: true
  - agree: {nodes: 3}
