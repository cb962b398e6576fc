# n3 votes for n1, which wins but is never heard. n3 restarts, and n2 asks for its vote in the same
# term.
# Fails with: vote_not_persisted
version: 1
name: restart between two candidates
description: A voter that restarts between two candidates of one term denies the second.
tags: [production, election, crash]
cluster: {nodes: 3}
steps:
  - elect: n3
  - agree: {nodes: 3}
  - {fault: freeze_timers, target: n3}
  - {fault: freeze_timers, id: dozing, target: n2}
  - {fault: partition, id: away, isolate: n2, may_not_match: true}
  - {fault: hold, src: n1, messages: [append_entries], may_not_match: true}
  - {fault: kill, target: n3}
  - restart: n3
  - {when: {role: leader, of: n1}, fault: kill, target: [n1, n3], premise: true}
  - mark: voted
  - restart: n3
  - heal: away
  - heal: dozing
  - {wait_for: {message: {src: n3, dst: n2, messages: [pre_vote_reply, request_vote_reply]}}, premise: true}
  - {expect: {term_unchanged: voted}, premise: true}
  - sleep: 200ms
