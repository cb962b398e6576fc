# All requests for votes are lost, until every node is a candidate. A candidate whose timer fires
# must start another election; the Students' Guide lists waiting on among its livelocks.
# Fails with: candidate_never_retries
version: 1
name: votes never come
description: Elections go on while requests are lost, and a node wins once they arrive.
tags: [guide, election]
points: [timeout.candidate]
other_sizes: [5]
cluster: {nodes: 3, profile: figure2}
steps:
  - {fault: loss, percent: 100, id: lost, messages: [request_vote]}
  - {fault: blackout, restart_after: 0ms}
  - {wait_for: {role: candidate, of: all}, premise: true}
  - sleep: 1s
  - heal: lost
  - {put: {key: x, value: a}, if_supported: true}
  - wait_for: {leader: one}
