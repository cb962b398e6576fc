# Three candidates share a term, and n1 wins it. n2 has voted for itself, and then follows n1. Only
# then does it get the request of n3. n2 lacks an entry, so it rejects what n1 sends, and the log of n3
# stays up to date.
# Fails with the bug: forgets_vote
version: 1
name: third candidate
description: A candidate that has yielded to the winner denies a third candidate of that term.
tags: [election]
points: [vote.rival]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: n1
  - agree: {nodes: 5}
  - {fault: freeze_timers, target: [n4, n5]}
  - {fault: loss, percent: 100, id: unsent, src: n1, dst: [n2, n4, n5], messages: [append_entries], entries: some}
  - start: {target: n1}
  - sleep: 30ms
  - {fault: kill, target: all}
  - heal: unsent
  - {fault: hold, id: first, src: n1, messages: [request_vote]}
  - {fault: hold, src: n2, messages: [request_vote]}
  - {fault: hold, id: third, src: n3, messages: [request_vote]}
  - {name: the log of n2 stays as it is, fault: hold, src: n2, messages: [append_entries_reply], may_not_match: true}
  - name: a reply to a pre-vote would show the term of a rival
    if_supported: true
    serial:
      - {fault: hold, id: first_trial, src: n1, dst: [n2, n3], messages: [pre_vote], may_not_match: true}
      - {fault: hold, src: n2, dst: [n1, n3], messages: [pre_vote], may_not_match: true}
      - {fault: hold, id: third_trial, src: n3, dst: [n1, n2], messages: [pre_vote], may_not_match: true}
  - parallel:
      - restart: all
      - {when: {role: candidate, of: n1}, fault: freeze_timers, target: n1, premise: true}
      - {when: {role: candidate, of: n2}, fault: freeze_timers, id: slow, target: n2, premise: true}
      - {when: {role: candidate, of: n3}, fault: freeze_timers, target: n3, premise: true}
  - {heal: first_trial, if_supported: true}
  - heal: first
  - {wait_for: {role: leader, of: n1, timeout: 500ms}, premise: true}
  - sleep: 60ms
  - name: with PreVote, n2 keeps its term until its lease has expired
    if_supported: true
    only_if: {messages: {type: pre_vote, at_least: 1}}
    serial:
      - {fault: loss, percent: 100, src: n2, messages: [pre_vote], may_not_match: true}
      - {fault: hold, src: n1, dst: n2, may_not_match: true}
      - heal: slow
      - sleep: 350ms
  - {heal: third_trial, if_supported: true}
  - heal: third
  - sleep: 50ms
