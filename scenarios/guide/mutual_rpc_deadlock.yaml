# The first bug of MIT 6.824's lecture on Raft and locks. n1 and n2 ask each other for a vote at the
# same time. If a candidate holds its lock until the reply arrives, neither can handle the other's
# request. n3 is down, so no third node breaks the tie.
# Fails with: lock_held_during_request_vote
version: 1
name: mutual rpc deadlock
description: Two candidates answer each other, and one of them wins a later term.
tags: [guide, election]
needs: [no_pre_vote]
points: [election.won]
cluster: {nodes: 3, profile: figure2}
steps:
  - {fault: hold, id: requests, messages: [request_vote]}
  - {fault: kill, target: all}
  - restart: [n1, n2]
  - {name: both wait for a vote, wait_for: {role: candidate, of: [n1, n2]}, premise: true}
  - {wait_for: {affected: {by: requests, at_least: 2}}, premise: true}
  - {name: the requests cross, heal: requests}
  - {put: {key: x, value: a}, if_supported: true}
  - wait_for: {leader: one}
