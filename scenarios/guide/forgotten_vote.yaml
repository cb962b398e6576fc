# n3 votes for n2 in term 1, crashes and restarts. Then a late request of n1 for the same term
# arrives. A second vote would make n1 a second leader, which clients would notice.
# Fails with: vote_not_persisted, term_not_persisted
version: 1
name: forgotten vote
description: n3 remembers its vote and denies the second one.
tags: [guide, election, crash]
needs: [first_election]
points: [vote.after_restart]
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
  - {fault: kill, target: n3}
  - restart: n3
  - {name: the requests of n1 arrive, heal: late}
  - sleep: 100ms
  - expect: {role: candidate, of: n1}

  - put: {key: x, value: a, at: n2}
  - {fault: kill, target: [n2, n3]}
  - {name: n3 no longer knows who leads, restart: n3}
  - heal: entries
  - {name: a second leader would answer without x, get: {key: x, at: n1, retry: false, may_fail: true}}
