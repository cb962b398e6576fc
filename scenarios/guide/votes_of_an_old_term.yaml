# Rule 5 of MIT 6.824's advice on locking: check all assumptions again when a reply arrives. The
# votes for n1 in term 1 are late, so n1 starts term 2. n2 wins that term. Then the old votes reach
# n1, which is a candidate again.
# Fails with: stale_votes_counted
version: 1
name: votes of an old term
description: n1 does not count votes of term 1 in term 2.
tags: [guide, election]
needs: [first_election]
cluster:
  nodes: 3
  profile: figure2
  election_timeout: {min: 700ms, max: 900ms}
  node_settings: {n1: {election_timeout: 400ms}}
deliver_stale: true
steps:
  - {fault: hold, id: late, dst: n1, messages: [request_vote_reply]}
  - {fault: loss, percent: 100, src: n1, messages: [request_vote], term: 2}
  - {fault: loss, percent: 100, src: n2, dst: n1, kind: request}
  - {when: {role: candidate, of: n1, term: 2}, elect: {node: n2, keep: true}}
  - put: {key: x, value: a, at: n2}
  - {fault: kill, target: [n2, n3]}
  - {name: n3 no longer knows who leads, restart: n3}
  - {name: the votes of term 1 arrive, heal: late}
  - sleep: 100ms
  - expect: {role: candidate, of: n1}
  - {name: a second leader would answer without x, get: {key: x, at: n1, retry: false, may_fail: true}}
