# The leader crashes, and the other two nodes get enough time for an election; then all three do.
# With election timeouts of at most 300 ms, 3.5 s without faults are enough for the liveness check
# to apply.
# Fails with: slow_failover, loyal_to_a_dead_leader
version: 1
name: goes on after a crash
description: After each fault a quorum elects a leader in time, commits and answers.
tags: [availability, crash]
points: [timeout.follower]
cluster: {nodes: 3}
workload: {clients: 4, rate: 40}
steps:
  - wait_for: {leader: stable}
  - {fault: kill, id: crash, target: leader}
  - {name: two nodes without faults, sleep: 4s}
  - expect: {leader: one, is_not: crash}
  - expect: {acknowledged: {by: all, since: crash, at_least: 20}}
  - restart: crash
  - {name: three nodes without faults, sleep: 4s}
  - {name: the leader may wait long before it calls a peer again, wait_for: {leader: stable, timeout: 6s}}
