# A fifth of all messages is lost, on average four in a row on a link. Independent losses rarely
# take several heartbeats in a row; bursts do, so that elections begin while the leader still works.
# Fails with: lost_entries_never_resent
version: 1
name: loss in bursts
description: Clients are served in between, and the logs stay equal.
tags: [network, loss]
points: [check.beyond_log]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - {fault: loss, id: bursts, percent: 20, burst: 4}
  - {name: a follower finds a gap in its log, wait_for: {event: {type: append_rejected}, timeout: 20s}, premise: true}
  - sleep: 3s
  - {wait_for: {affected: {by: bursts, at_least: 50}, timeout: 20s}, premise: true}
