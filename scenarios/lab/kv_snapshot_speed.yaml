# 6.5840 TestSpeed4B. One client puts 1,000 times, as from 2025 on, while the nodes take snapshots, at
# least three times per heartbeat interval. The check linearizable judges the final read.
# Fails with: entries_wait_for_a_heartbeat
version: 1
name: kv snapshot speed
tags: [lab, kv, snapshots]
needs: [snapshot_threshold, speed]
include: parts/raft.yml
cluster: {nodes: 3, snapshot_threshold: 14}
steps:
  - {name: wait for a leader, get: {key: x}}
  - mark: before
  - put: {key: x, times: 1000}
  - expect: {elapsed: {since: before, at_most: 33333ms}}
  - get: {key: x}
