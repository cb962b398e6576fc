# A RequestVote arrives at a candidate. Third answer: if the request is of an old term, the
# candidate denies it, and its reply makes the sender a follower. Here n2 has already led the old
# term.
# Fails with: old_term_gets_a_vote
version: 1
name: candidate asked in an old term
description: n3, a candidate of term 2, denies the request of term 1, and n1 steps down.
tags: [guide, election]
needs: [first_election]
cluster:
  nodes: 3
  profile: figure2
  node_settings:
    n1: {election_timeout: 400ms}
    n2: {election_timeout: 600ms}
    n3: {election_timeout: 900ms}
steps:
  - {fault: hold, id: late, src: n1, messages: [request_vote]}
  - {fault: loss, percent: 100, dst: n1, kind: request}
  - {when: {role: candidate, of: n1, term: 1}, fault: freeze_timers, target: n1}
  - {when: {role: leader, of: n2, term: 1}, fault: kill, target: n2}
  - {when: {role: candidate, of: n3, term: 2}, fault: freeze_timers, target: n3}
  - {name: the request of term 1 arrives, heal: late}
  - wait_for: {role: follower, of: n1, term: 2}
  - expect: {role: candidate, of: n3, term: 2}
