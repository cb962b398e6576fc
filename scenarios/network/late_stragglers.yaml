# Most messages are late by a few milliseconds, a few by a hundred: a Pareto distribution. Followers
# get entries and heartbeats long after newer ones, and the leader gets old acknowledgements.
# Fails with: commit_index_assigned, truncation_without_conflict
version: 1
name: late stragglers
description: A message that arrives very late changes nothing that a newer one has decided.
tags: [network, delay]
points: [conflict.late_append]
cluster: {nodes: 5}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - {fault: delay, id: late, latency: 8ms, jitter: 10ms, distribution: pareto, correlation: 30}
  - {name: a follower finds a gap in its log, wait_for: {event: {type: append_rejected}, timeout: 20s}, premise: true}
  - sleep: 3s
  - {wait_for: {affected: {by: late, at_least: 100}, timeout: 20s}, premise: true}
