# The up-to-date check compares terms first (Students' Guide, on RPC handlers). n1 has the longest
# log, but its entries are of term 1. n3 has a committed write of term 2.
# Fails with: up_to_date_by_length
version: 1
name: longer log is not newer
description: n3 denies n1 its vote, and the write survives.
tags: [guide, election]
points: [log.longer_but_older]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: partition, isolate: n1}
  - start: {target: n1, count: 8, accepted: true}
  - elect: {node: n2, keep: true}
  - put: {key: x, value: a, at: n2}
  - {fault: kill, target: all}
  - heal: all
  - restart: n3
  - {name: only n1 asks for votes, fault: freeze_timers, id: waiting, target: n3}
  - restart: n1
  - {wait_for: {message: {src: n3, dst: n1, messages: [pre_vote_reply, request_vote_reply]}}, premise: true}
  - sleep: 300ms
  - {expect: {leader: none}, unless: {role: leader, of: n3}, if_supported: true}
  - heal: waiting
  - {name: a leader without a no-op commits only with a write, put: {key: y, value: b}}
  - get: {key: x, value: a}
