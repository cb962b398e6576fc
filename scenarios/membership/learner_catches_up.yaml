# n4 joins long after the first log entries were compacted. As a learner it installs a snapshot,
# chunk by chunk, and then the log. It counts towards quorums only after its promotion.
# Fails with: installed_state_not_loaded
version: 1
name: learner catches up
description: n4 installs the snapshot and is promoted, and its vote is needed after a crash.
tags: [membership, snapshot]
points: [snapshot.installed]
cluster: {nodes: 4, voters: [n1, n2, n3], snapshot_threshold: 50, trailing_entries: 0, snapshot_chunk_bytes: 64}
workload: {clients: 6, rate: 400, mix: {append: 90, read: 10}}
steps:
  - wait_for: {leader: stable}
  - wait_for: {snapshot: {of: leader, log_index: 200}, timeout: 10s}
  - {name: chunks are slow, fault: delay, latency: 2ms, dst: n4, messages: [install_snapshot], duration: 8s}
  - add: {nodes: n4, as: learner}
  - expect: {voters: [n1, n2, n3], learners: [n4]}
  - {name: n4 has the state, wait_for: {snapshot: {of: n4, log_index: 200}}}
  - {name: it arrived in many chunks, expect: {messages: {type: install_snapshot, at_least: 8}}, premise: true}
  - promote: n4
  - expect: {voters: [n1, n2, n3, n4]}
  - {name: one of four voters crashes, fault: kill, target: follower, restart_after: 2s}
  - agree: {nodes: 3}
