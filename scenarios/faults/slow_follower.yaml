# One follower needs 40 ms for each event, later every node needs 1 ms. Events that arrive faster
# queue up. A slow node must not be taken for a dead one, and commits must survive.
# Fails with: commit_waits_for_all
version: 1
name: slow follower
description: A slow follower does not delay the others. A slow cluster is slow, but correct.
tags: [faults, slow]
points: [commit.without_voter]
cluster: {nodes: 3, election_timeout: {min: 500ms, max: 1s}, heartbeat_interval: 50ms}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: a follower is slow, fault: slow, id: slow, target: first+1, per_event: 40ms}
  - sleep: 1s
  - expect: {leader: one, is: first}
  - mark: writes
  - agree: {nodes: 1, times: 15}
  - expect: {elapsed: {since: writes, at_most: 1s}}
  - {name: it is killed and stays slow after its restart, fault: kill, target: slow, restart_after: 100ms}
  - sleep: 1s
  - heal: slow
  - {name: all are slow, fault: slow, target: all, per_event: 1ms, duration: 1500ms}
  - sleep: 2s
  - wait_for: {leader: stable}
