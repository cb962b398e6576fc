# The second bug of MIT 6.824's lecture on Raft and locks. n1 wins the votes of term 1, but the
# replies are late. Meanwhile n2 starts term 2, and n1 votes for it. When the replies arrive, n1
# must notice that it is no longer a candidate of term 1.
# Fails with: follower_counts_late_votes
version: 1
name: two leaders in one term
description: n1 stays a follower, and n2 is the only leader of term 2.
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
  - {name: n1 will miss the entries of n2, fault: loss, percent: 100, src: n2, dst: n1, messages: [append_entries]}
  - {when: {vote: {by: [n2, n3], for: n1}}, elect: {node: n2, keep: true}}
  - wait_for: {vote: {by: n1, for: n2}}
  - put: {key: x, value: a, at: n2}
  - {fault: kill, target: [n2, n3]}
  - {name: n3 no longer knows who leads, restart: n3}
  - {name: the votes of term 1 arrive, heal: late}
  - sleep: 100ms
  - expect: {role: follower, of: n1}
  - {name: a second leader would answer without x, get: {key: x, at: n1, retry: false, may_fail: true}}
