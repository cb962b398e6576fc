# n3 votes for n1, which wins but is never heard. n3 restarts, and n2 asks for its vote in the same
# term. With PreVote, n2 could learn of that term first.
# Fails with: vote_not_persisted, term_not_persisted
version: 1
name: restart between two candidates
description: A voter that restarts between two candidates of one term denies the second.
tags: [production, election, crash]
needs: [no_pre_vote]
points: [vote.after_restart]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: n3
  - agree: {nodes: 3}
  - {fault: freeze_timers, target: n3}
  - {fault: kill, target: n2}
  - {fault: hold, src: n1, messages: [append_entries], may_not_match: true}
  - {fault: kill, target: n3}
  - restart: n3
  - {when: {role: leader, of: n1}, fault: kill, target: [n1, n3], premise: true}
  - mark: voted
  - restart: n3
  - {fault: hold, id: asking, src: n2, dst: n3, messages: [request_vote]}
  - restart: n2
  - {wait_for: {affected: {by: asking, at_least: 1}}, premise: true}
  - {name: n2 asks in each term up to that of n1, wait_for: {term_changed: voted, timeout: 2500ms, may_fail: true}}
  - {name: n3 is still in that term, expect: {vote: {by: n3, for: n1}}, premise: true}
  - parallel:
      - {wait_for: {message: {src: n3, dst: n2, messages: [request_vote_reply]}}, premise: true}
      - serial: [{sleep: 1ms}, {heal: asking}]
  - sleep: 200ms
