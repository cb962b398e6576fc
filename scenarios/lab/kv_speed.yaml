# 6.5840 TestSpeed4A. One client puts 1,000 times, as from 2025 on, at least three times per heartbeat
# interval. The check linearizable judges the final read.
# Fails with: entries_wait_for_a_heartbeat
version: 1
name: kv speed
tags: [lab, kv]
needs: [speed]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - {name: wait for a leader, get: {key: x}}
  - mark: before
  - put: {key: x, times: 1000}
  - expect: {elapsed: {since: before, at_most: 33333ms}}
  - get: {key: x}
