# A RequestVote arrives at a candidate. Third answer: if the request is of an old term, the
# candidate denies it. Here n3 has voted for itself in that term, and in the next.
# Fails with: old_term_gets_a_vote
version: 1
name: candidate asked in an old term
description: n3 denies a request of the term before its own.
tags: [guide, election]
points: [stale.vote_request]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: n2
  - {agree: {nodes: 3}, if_supported: true}
  - {fault: freeze_timers, target: n2}
  - {fault: freeze_timers, id: waiting, target: n3}
  - {fault: kill, target: all}
  - {fault: hold, id: late, src: n1, dst: n3, messages: [pre_vote, request_vote]}
  - {fault: hold, src: n3, dst: n1, messages: [pre_vote, request_vote]}
  - {name: n2 grants only pre-votes, fault: loss, percent: 100, dst: n2, messages: [request_vote]}
  - restart: all
  - {when: {role: candidate, of: n1}, fault: freeze_timers, target: n1, premise: true}
  - mark: asked
  - heal: waiting
  - {when: {term_changed: asked}, fault: freeze_timers, target: n3, premise: true}
  - {expect: {affected: {by: late, at_least: 1}}, premise: true}
  - sleep: 20ms
  - {name: the request of the old term arrives, heal: late}
  - sleep: 100ms
