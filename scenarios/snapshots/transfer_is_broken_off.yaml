# The first snapshot for n3 is lost, and the leader stays. It must notice, and send another one.
# Fails with: installed_state_not_loaded
version: 1
name: transfer is broken off
description: A follower catches up after its first snapshot was lost.
tags: [snapshots]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - put: {key: x, times: 25, past_snapshot: true, at: [n1, n2]}
  - {name: a server may compact only now and then, sleep: 300ms}
  - {name: or keep old entries in memory, fault: kill, target: [n1, n2]}
  - restart: [n1, n2]
  - agree: {nodes: 2}
  - {fault: loss, id: lost, percent: 100, dst: n3, messages: [install_snapshot], next: 1}
  - restart: n3
  - {wait_for: {affected: {by: lost, at_least: 1}}, premise: true}
  - agree: {nodes: 3}
