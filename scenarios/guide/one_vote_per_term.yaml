# n1 and n2 are candidates of term 1. The requests of n1 are late, and n2 wins. When they arrive, n2
# leads and n3 follows it. Both have voted in this term, and only a new term gives them a new vote.
# Fails with: vote_cleared_by_append_entries, leader_votes_in_its_term
version: 1
name: one vote per term
description: Neither the leader nor its follower votes a second time.
tags: [guide, election]
needs: [first_election]
points: [vote.second_candidate]
cluster:
  nodes: 3
  profile: figure2
  election_timeout: {min: 700ms, max: 900ms}
  node_settings: {n1: {election_timeout: 400ms}}
deliver_stale: true
steps:
  - {fault: hold, id: late, src: n1, messages: [request_vote]}
  - {fault: hold, id: entries, src: n1, messages: [append_entries], may_not_match: true}
  - {fault: loss, percent: 100, src: n2, dst: n1, kind: request}
  - {when: {role: candidate, of: n1}, elect: {node: n2, keep: true}}
  - sleep: 100ms
  - {name: the requests of n1 arrive, heal: late}
  - sleep: 100ms
  - expect: {role: candidate, of: n1}

  - put: {key: x, value: a, at: n2}
  - {fault: kill, target: [n2, n3]}
  - {name: n3 no longer knows who leads, restart: n3}
  - heal: entries
  - {name: a second leader would answer without x, get: {key: x, at: n1, retry: false, may_fail: true}}
