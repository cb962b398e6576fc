# The walkthrough ends with a question: a RequestVote arrives at a candidate. First answer: if the
# request is of the same term, the candidate has voted for itself and denies it.
# Fails with: candidate_votes_for_rival
version: 1
name: candidate asked in its term
description: n1 and n2 deny each other their votes, and both stay candidates.
tags: [guide, election]
points: [vote.rival]
cluster: {nodes: 3, profile: figure2}
steps:
  - {agree: {nodes: 3}, if_supported: true}
  - {fault: freeze_timers, target: n3}
  - {fault: kill, target: all}
  - {name: n3 grants only pre-votes, fault: loss, percent: 100, dst: n3, messages: [request_vote]}
  - {fault: hold, id: requests, dst: [n1, n2], messages: [pre_vote, request_vote]}
  - restart: all
  - parallel:
      - {when: {role: candidate, of: n1}, fault: freeze_timers, target: n1, premise: true}
      - {when: {role: candidate, of: n2}, fault: freeze_timers, target: n2, premise: true}
  - {wait_for: {affected: {by: requests, at_least: 2}}, premise: true}
  - {name: both requests leave, sleep: 20ms}
  - {name: they cross, heal: requests}
  - sleep: 100ms
