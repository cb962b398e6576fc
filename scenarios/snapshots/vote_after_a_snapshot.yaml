# The voters have compacted their logs, and n3 has missed all of that. They must compare its log with
# the last entry of their snapshots, not with an empty log.
# Fails with: logs_not_compared
version: 1
name: vote after a snapshot
description: A node whose log is compacted denies an outdated candidate.
tags: [snapshots, election]
needs: [snapshot_threshold]
points: [log.shorter, snapshot.installed, snapshot.restart]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - put: {key: x, value: a, at: [n1, n2]}
  - put: {key: filler, past_snapshot: true, at: [n1, n2]}
  - {name: a server may compact only now and then, sleep: 300ms}
  - heal: all
  - {name: only n3 will ask for votes, fault: freeze_timers, id: waiting, target: [n1, n2]}
  - {fault: kill, target: [n1, n2]}
  - restart: all
  - {wait_for: {message: {dst: n3, messages: [pre_vote_reply, request_vote_reply]}}, premise: true}
  - sleep: 300ms
  - heal: waiting
  - get: {key: x, value: a}
  - agree: {nodes: 3}
