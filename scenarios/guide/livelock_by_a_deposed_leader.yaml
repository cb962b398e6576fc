# Only the current leader resets the election timer (Students' Guide, on livelocks). n1 hears
# nothing and goes on sending the heartbeats of its old term. Then its successor crashes.
# Fails with: old_leader_resets_timer
version: 1
name: livelock by a deposed leader
description: n3, n4 and n5 ignore the old heartbeats and elect a leader.
tags: [guide, election, partition]
needs: [no_check_quorum]
points: [timer.deposed_leader]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: n1
  - {name: under a partition its TCP would fall silent too,
     fault: loss, percent: 100, dst: n1, messages: [append_entries, append_entries_reply, pre_vote, request_vote]}
  - elect: n2
  - {agree: {nodes: 4}, if_supported: true}
  - {fault: kill, target: n2}
  - {put: {key: x, value: a, timeout: 10s}, if_supported: true}
  - wait_for: {leader: one, is_not: n1}
