# Three candidates share a term, and n1 wins it. n2 has voted for itself, and then follows n1. Only
# then does it get the request of n3.
# Fails with the bug: forgets_vote
version: 1
name: third candidate
description: A candidate that has yielded to the winner denies a third candidate of that term.
tags: [election]
points: [vote.second_candidate]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: n5
  - {agree: {nodes: 5}, if_supported: true}
  - {fault: freeze_timers, target: [n4, n5]}
  - {fault: kill, target: all}
  - {fault: hold, id: first, src: n1, messages: [request_vote]}
  - {fault: hold, src: n2, messages: [request_vote]}
  - {fault: hold, id: third, src: n3, messages: [request_vote]}
  - {name: the log of n2 stays as it is, fault: hold, src: n1, messages: [append_entries], entries: some, may_not_match: true}
  - parallel:
      - restart: all
      - {when: {role: candidate, of: n1}, fault: freeze_timers, target: n1, premise: true}
      - {when: {role: candidate, of: n2}, fault: freeze_timers, id: slow, target: n2, premise: true}
      - {when: {role: candidate, of: n3}, fault: freeze_timers, target: n3, premise: true}
  - heal: first
  - {wait_for: {role: leader, of: n1, timeout: 500ms}, premise: true}
  - sleep: 20ms
  - name: with PreVote, n2 keeps its term until its lease has expired
    if_supported: true
    serial:
      - {fault: loss, percent: 100, src: n2, messages: [pre_vote], may_not_match: true}
      - {fault: hold, src: n1, dst: n2, may_not_match: true}
      - heal: slow
      - sleep: 350ms
  - heal: third
  - sleep: 50ms
