# A RequestVote arrives at a candidate. Second answer: if the request is of a higher term, the
# candidate first adopts that term, which clears its vote, and then grants the request. The
# Students' Guide lists the wrong order among its livelocks.
# Fails with: vote_kept_in_new_term
version: 1
name: candidate asked in a higher term
description: n1, a candidate of term 1, votes for n2 in term 2.
tags: [guide, election]
needs: [first_election]
cluster:
  nodes: 3
  profile: figure2
  election_timeout: {min: 700ms, max: 900ms}
  node_settings: {n1: {election_timeout: 400ms}}
steps:
  - {fault: loss, percent: 100, src: n1, messages: [request_vote]}
  - {fault: kill, target: n3}
  - {when: {role: candidate, of: n1, term: 1}, elect: n2}
  - {name: n1 denied term 1 and granted term 2, expect: {role: leader, of: n2, term: 2}}
  - expect: {role: follower, of: n1, term: 2}
