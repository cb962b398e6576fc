# The first livelock of the Students' Guide. n3 lacks an entry and cannot win, but it always times
# out first. If its requests reset the timer of n2, the only node that can win never tries.
# Fails with: any_request_vote_resets_timer
version: 1
name: livelock by an outdated candidate
description: n2 times out between the requests that it denies, and wins.
tags: [guide, election]
points: [timer.outdated_candidate]
cluster:
  nodes: 3
  profile: figure2
  election_timeout: {min: 400ms, max: 600ms}
  node_settings: {n3: {election_timeout: {min: 200ms, max: 300ms}}}
steps:
  - elect: {node: n1, keep: true}
  - {fault: partition, isolate: n3}
  - put: {key: x, value: a, at: n1}
  - {fault: kill, target: n1}
  - heal: all
  - get: {key: x, value: a}
