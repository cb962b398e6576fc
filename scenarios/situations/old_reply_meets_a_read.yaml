# A reply to a heartbeat of n1 is under way when n1 is cut off. Its successor overwrites a key. n1 then
# gets a read of that key, and the old reply. Its timers stand still, so CheckQuorum does not save it.
# Fails with the bug: old_round_confirms
version: 1
name: old reply meets a read
description: A reply to an earlier heartbeat does not confirm a read.
tags: [reads]
points: [read.deposed_leader]
cluster: {nodes: 3}
steps:
  - elect: n1
  - put: {key: x, value: old, at: n1}
  - agree: {nodes: 3}
  - {fault: hold, id: under_way, src: n3, dst: n1, messages: [append_entries_reply]}
  - {wait_for: {affected: {by: under_way, at_least: 1}}, premise: true}
  - {fault: freeze_timers, target: n1}
  - {fault: hold, src: n1}
  - {fault: hold, src: n2, dst: n1}
  - elect: n2
  - put: {key: x, value: new, at: n2}
  - get: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 20ms
  - heal: under_way
  - sleep: 50ms
