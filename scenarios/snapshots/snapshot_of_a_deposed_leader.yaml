# A snapshot is late. Meanwhile its sender is cut off, and n3 catches up from the next leader and
# acknowledges a later write. The old snapshot must not roll n3 back.
# Fails with: installed_state_not_loaded
version: 1
name: snapshot of a deposed leader
description: n3 ignores a snapshot of an old term.
tags: [snapshots]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - put: {key: x, value: a, at: [n1, n2]}
  - include: parts/fall_behind.yml
  - {mark: old, nodes: leader}
  - {fault: hold, id: mute, src: old, messages: [append_entries, install_snapshot, pre_vote, request_vote]}
  - {fault: hold, dst: old, messages: [append_entries, pre_vote, request_vote]}
  - {wait_for: {leader: one, is_not: old, as: second}, premise: true}
  - {put: {key: x, value: b, at: second}, premise: true}
  - {name: the old snapshot arrives, heal: snapshot}
  - sleep: 100ms
  - {fault: kill, target: second}
  - heal: all
  - get: {key: x, value: b}
