# n3 votes for n2, and loses its power as that reply leaves. Then n1, which was down, asks for its
# vote in the same term. A vote that is written but not synced survives a kill, and not this.
# Fails with: vote_not_persisted
version: 1
name: power loss after a vote
description: After a power loss n3 denies a second candidate of the term.
tags: [disk, election, crash]
points: [vote.after_restart]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: n1
  - agree: {nodes: 5}
  - {fault: freeze_timers, target: [n3, n4, n5]}
  - {fault: kill, target: all}
  - {fault: loss, percent: 100, dst: [n4, n5], messages: [request_vote]}
  - restart: [n3, n4, n5]
  - {fault: slow_disk, id: slow, target: n3, calls: sync, latency: 10ms, may_not_match: true}
  - parallel:
      - restart: n2
      - when: {message: {src: n3, dst: n2, messages: [request_vote_reply]}}
        fault: power_loss
        target: [n2, n3]
        loses: all
        premise: true
  - heal: slow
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
