# A RequestVote arrives at a candidate. Second answer: if the request is of a higher term, the
# candidate first adopts that term, which clears its vote, and then grants the request. The
# Students' Guide lists the wrong order among its livelocks.
# Fails with: vote_kept_in_new_term
version: 1
name: candidate asked in a higher term
description: The candidate n1 votes for n2 in the next term.
tags: [guide, election]
points: [term.candidate_yields]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: n2
  - {agree: {nodes: 3}, if_supported: true}
  - {fault: freeze_timers, target: n3}
  - {fault: freeze_timers, id: waiting, target: n2}
  - {fault: kill, target: all}
  - {fault: loss, percent: 100, src: n1, messages: [request_vote]}
  - {name: n3 grants only pre-votes, fault: loss, percent: 100, dst: n3, messages: [request_vote]}
  - restart: all
  - {when: {role: candidate, of: n1}, fault: freeze_timers, target: n1, premise: true}
  - heal: waiting
  - name: n1 denies n2 in its own term, and is asked again in the next
    repeat:
      times: 3
      until: {role: follower, of: n1}
      steps:
        - {wait_for: {message: {src: n1, dst: n2, messages: [request_vote_reply]}, timeout: 700ms}, premise: true}
        - sleep: 20ms
  - {expect: {role: follower, of: n1}, premise: true}
  - expect: {vote: {by: n1, for: n2}}
