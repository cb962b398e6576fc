# The goal of part 2B of MIT 6.824's Raft lab: the leader appends entries to the followers' logs. A
# majority is enough, a follower that returns catches up, and a leader alone commits nothing.
# Fails with: commit_waits_for_all, lost_entries_never_resent
version: 1
name: lab 2b replication
description: Writes succeed with either follower, and not without both.
tags: [guide, replication]
points: [commit.without_voter]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: partition, id: without_n3, isolate: n3}
  - put: {key: x, value: a, at: n1}
  - {fault: partition, isolate: n2}
  - put: {client: bob, key: y, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 50ms
  - expect: {operation: {client: bob, is: open}}
  - {name: or TCP would deliver what was lost, fault: reset, target: n3, may_not_match: true, if_supported: true}
  - heal: without_n3
  - get: {key: x, value: a, at: [n1, n3]}
  - put: {key: z, at: [n1, n3]}
