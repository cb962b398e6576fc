# The second bug of MIT 6.824's lecture on Raft and locks. n3 votes for n1, but the reply is late.
# Meanwhile n2 wins the next term, and n1 votes for it. When the reply arrives, n1 must notice that it
# is no longer a candidate.
# Fails with: follower_counts_late_votes
version: 1
name: two leaders in one term
description: n1 does not count a late vote after it has voted for n2.
tags: [guide, election]
points: [election.vote_after_defeat]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: n3
  - {agree: {nodes: 3}, if_supported: true}
  - {fault: freeze_timers, target: n3}
  - {fault: freeze_timers, id: waiting, target: n2}
  - {fault: kill, target: all}
  - {fault: hold, id: late, src: n3, dst: n1, messages: [request_vote_reply]}
  - {fault: loss, percent: 100, src: n1, dst: n2, messages: [request_vote]}
  - {name: n1 will miss the entries of n2, fault: hold, src: n2, dst: n1, messages: [append_entries]}
  - {fault: hold, id: entries, src: n1, messages: [append_entries], may_not_match: true}
  - restart: all
  - {when: {affected: {by: late, at_least: 1}}, fault: freeze_timers, id: quiet, target: n1, premise: true}
  - heal: waiting
  - {wait_for: {vote: {by: n1, for: n2}}, premise: true}
  - {put: {key: x, value: a, at: n2}, premise: true, if_supported: true}
  - {name: the old vote arrives, heal: late}
  - sleep: 100ms
  - {fault: kill, target: [n2, n3]}
  - {name: n3 no longer knows who leads, restart: n3}
  - heal: entries
  - heal: quiet
  - {name: a second leader would answer without x, get: {key: x, at: n1, retry: false, may_fail: true, timeout: 500ms}, if_supported: true}
