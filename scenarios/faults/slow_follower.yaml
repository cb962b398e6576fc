# One follower stands still, and then needs 40 ms for each event. Later every node needs 1 ms. Events
# that arrive faster queue up. The slow follower may miss heartbeats and depose the leader, so Raft
# owes commits only while it stands still, and when all nodes are fast again.
# Fails with: commit_waits_for_all
version: 1
name: slow follower
description: The leader commits without its slowest follower. A slow cluster is slow, but correct.
tags: [faults, slow]
points: [commit.without_voter]
other_sizes: [5]
cluster: {nodes: 3, election_timeout: {min: 500ms, max: 1s}, heartbeat_interval: 50ms}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: a follower stands still, fault: pause, id: still, target: first+1}
  - agree: {nodes: 2}
  - heal: still
  - {name: it is slow, fault: slow, id: slow, target: first+1, per_event: 40ms}
  - sleep: 1s
  - {agree: {nodes: 1, times: 15}, premise: true}
  - {name: it is killed and stays slow after its restart, fault: kill, target: slow, restart_after: 100ms}
  - sleep: 1s
  - heal: slow
  - {name: all are slow, fault: slow, target: all, per_event: 1ms, duration: 1500ms}
  - sleep: 2s
  - wait_for: {leader: stable, timeout: 10s}
