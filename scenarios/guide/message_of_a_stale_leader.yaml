# An AppendEntries of n1 is late, and its successor commits another entry at its index in a new
# term. "Reply false" means that the receiver performs none of the later steps (Students' Guide, on
# RPC handlers).
# Fails with: old_leader_obeyed
version: 1
name: message of a stale leader
description: The follower rejects the old leader's entry and keeps the committed one.
tags: [guide, replication]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: n1
  - agree: {nodes: 3}
  - {fault: hold, id: late, src: n1, messages: [append_entries]}
  - {fault: loss, percent: 100, dst: n1}
  - start: {target: n1, accepted: true}
  - wait_for: {leader: one, is_not: n1, as: second}
  - {name: no heartbeat will announce the commit, fault: freeze_timers, target: [n2, n3]}
  - put: {key: x, value: a, at: second}
  - {fault: kill, target: second}
  - {name: the entry of the old term arrives, heal: late}
  - sleep: 100ms
  - heal: all
  - get: {key: x, value: a}
