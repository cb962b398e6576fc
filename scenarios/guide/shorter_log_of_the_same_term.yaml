# If two logs end with the same term, the longer one is more up to date (section 5.4.1). n3 has
# missed the last write of term 1, and asks n2 for its vote.
# Fails with: up_to_date_by_term, logs_not_compared
version: 1
name: shorter log of the same term
description: n2 denies n3 its vote, and the write survives.
tags: [guide, election]
points: [log.shorter]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - put: {key: x, value: a, at: n1}
  - {fault: kill, target: [n1, n2]}
  - heal: all
  - restart: n2
  - {name: only n3 asks for votes, fault: freeze_timers, id: waiting, target: n2}
  - restart: n3
  - {wait_for: {message: {src: n2, dst: n3, messages: [pre_vote_reply, request_vote_reply]}}, premise: true}
  - sleep: 300ms
  - {expect: {leader: none}, unless: {role: leader, of: n2}, if_supported: true}
  - heal: waiting
  - get: {key: x, value: a}
