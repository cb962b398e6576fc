# A node is killed as a leader, as a voter and as a candidate. Each time it comes back alone, so its
# own disk is all that tells it its term. At last it meets a leader of an older term.
# Fails with the bug: unsaved_campaign
version: 1
name: each role restarts
description: A node that restarts keeps its term, whatever its role was.
tags: [election, crash]
points: [restart.log]
cluster: {nodes: 3, profile: figure2}
steps:
  - agree: {nodes: 3}
  - wait_for: {leader: stable, as: old}
  - {fault: partition, id: apart, isolate: old}
  - wait_for: {leader: one, is_not: old, as: winner}
  - put: {key: x, at: winner}
  - {name: the winner and its voter, fault: kill, target: [old+1, old+2]}
  - {fault: loss, percent: 100, id: unheard, messages: [pre_vote, request_vote], may_not_match: true}
  - restart: all
  - sleep: 500ms
  - {name: both are candidates, fault: kill, target: [old+1, old+2]}
  - restart: all
  - heal: apart
  - put: {key: y, at: old, retry: false, may_fail: true, timeout: 300ms}
  - heal: all
  - get: {key: x}
