# n1 reaches only n2, and the network delivers each vote twice. Three replies are not three voters.
# Fails with: vote_counted_twice
version: 1
name: repeated vote
description: n1 does not win with two of five votes.
tags: [guide, election, duplicate]
cluster: {nodes: 5, profile: figure2, election_timeout: {min: 300ms, max: 400ms}}
steps:
  - {fault: freeze_timers, target: [n2, n3, n4, n5]}
  - {fault: partition, groups: [[n1, n2]]}
  - {fault: duplicate, id: copies, percent: 100, messages: [request_vote_reply]}
  - {wait_for: {affected: {by: copies, at_least: 1}}, premise: true}
  - sleep: 100ms
  - expect: {role: candidate, of: n1}
