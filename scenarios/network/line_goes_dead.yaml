# After 30 kB the link from the leader to one follower loses everything, without any notice. The
# follower hears no leader, but PreVote keeps it from disturbing the other two.
# Fails with: lost_entries_never_resent
version: 1
name: line goes dead
description: Two nodes go on, and the third catches up when the line works again.
tags: [network, limit_data]
needs: [pre_vote]
points: [retry.catch_up]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100, value_size: 200}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: limit_data, id: dead, bytes: 30000, src: first, dst: first+1}
  - {wait_for: {affected: {by: dead, at_least: 10}, timeout: 20s}, premise: true}
  - {name: the follower misses its leader, wait_for: {role: pre_candidate, of: first+1, timeout: 20s}, premise: true}
  - agree: {nodes: 2}
  - expect: {leader: one, is: first}
  - {name: or TCP would deliver what was lost, fault: reset, target: first+1, may_not_match: true, if_supported: true}
  - heal: dead
  - agree: {nodes: 3}
