# The survey's experiment on votes for a fixed cluster of three, after ../power_loss_after_a_vote.
# n2 takes the place of the nodes that grant n1 its pre-vote there. Its wipe makes a violation
# `unknown`, so this shows that a vote survives, and is no scenario of the suite.
version: 1
name: a vote survives among three
description: After a power loss n3 denies a second candidate of the term.
points: [vote.after_restart]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: n1
  - agree: {nodes: 3}
  - {fault: freeze_timers, target: n3}
  - {fault: kill, target: all}
  - restart: n3
  - {fault: slow_disk, id: slow, target: n3, calls: sync, latency: 10ms, may_not_match: true}
  - parallel:
      - restart: n2
      - when: {message: {src: n3, dst: n2, messages: [request_vote_reply]}}
        fault: power_loss
        target: [n2, n3]
        loses: all
        premise: true
  - heal: slow
  - {name: n2 forgets that term so that it grants a pre-vote for it, fault: wipe, target: n2}
  - restart: n2
  - {fault: freeze_timers, target: n2}
  - {fault: loss, percent: 100, dst: n2, messages: [request_vote], may_not_match: true}
  - restart: n3
  - name: n1 must not learn of that term from a denied pre-vote
    fault: hold
    src: n3
    messages: [pre_vote_reply]
    may_not_match: true
  - parallel:
      - restart: n1
      - {wait_for: {message: {src: n1, dst: n3, messages: [request_vote]}}, premise: true}
  - sleep: 100ms
