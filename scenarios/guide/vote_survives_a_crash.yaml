# n3 votes for n2, crashes and restarts. Then n1, which was down, asks for its vote in the same term.
# Figure 2 makes currentTerm and votedFor persistent for this moment. n4 and n5 grant only pre-votes.
# Fails with: vote_not_persisted, term_not_persisted
version: 1
name: vote survives a crash
description: After its restart n3 denies a second candidate of the term.
tags: [guide, election, crash]
points: [vote.after_restart]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: n1
  - agree: {nodes: 5}
  - {fault: freeze_timers, target: [n3, n4, n5]}
  - {fault: kill, target: all}
  - {fault: loss, percent: 100, dst: [n4, n5], messages: [request_vote]}
  - restart: [n3, n4, n5]
  - parallel:
      - restart: n2
      - {when: {message: {src: n3, dst: n2, messages: [request_vote_reply]}}, fault: kill, target: [n2, n3], premise: true}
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
