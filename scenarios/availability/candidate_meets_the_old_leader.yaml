# The deposed leader's messages reach a candidate while a vote is on its way. They are of an old term,
# so the election goes on. The vote waits for only a moment, because a candidate may give up on a slow
# call. An early timeout spoils an attempt.
# Fails with: old_term_not_rejected
version: 1
name: candidate meets the old leader
description: A candidate wins its election, although it hears from the leader of an earlier term.
tags: [availability, election]
points: [stale.append]
cluster: {nodes: 3}
steps:
  - attempts: 12
    steps:
      - heal: all
      - {agree: {nodes: 3}, if_supported: true}
      - wait_for: {leader: stable, as: old}
      - {fault: freeze_timers, target: old+1}
      - {fault: hold, dst: old}
      - {fault: hold, id: late, src: old}
      - {fault: hold, id: votes, messages: [request_vote_reply]}
      - {when: {vote: {by: old+1, for: old+2}}, heal: late, premise: true}
      - sleep: 5ms
      - heal: votes
      - wait_for: {message: {src: old+2, messages: [append_entries]}, timeout: 100ms}
