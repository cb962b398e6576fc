# The walkthrough ends with a question: a RequestVote arrives at a candidate. First answer: if the
# request is of the same term, the candidate has voted for itself and denies it.
# Fails with: candidate_votes_for_rival
version: 1
name: candidate asked in its term
description: n1 and n2 deny each other their votes, and both stay candidates.
tags: [guide, election]
needs: [first_election]
cluster: {nodes: 3, profile: figure2, election_timeout: {min: 500ms, max: 600ms}}
steps:
  - {fault: hold, id: requests, messages: [request_vote]}
  - {fault: hold, id: replies, messages: [request_vote_reply]}
  - {fault: hold, messages: [append_entries], may_not_match: true}
  - {fault: kill, target: n3}
  - {when: {role: candidate, of: [n1, n2], term: 1}, fault: freeze_timers, target: [n1, n2]}
  - {name: the requests cross, heal: requests}
  - wait_for: {affected: {by: replies, at_least: 2}}
  - {name: the replies cross, heal: replies}
  - sleep: 100ms
  - expect: {role: candidate, of: [n1, n2], term: 1}
