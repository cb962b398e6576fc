# A snapshot is stuck until its sender has given up on that connection. It arrives after its copy,
# and after a later write. n3 then leads, and so shows its store.
# Fails with the bug: loads_late_snapshot
version: 1
name: overtaken snapshot
description: A snapshot that arrives late does not undo later writes.
tags: [snapshots]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - elect: {node: n1, keep: true}
  - {fault: kill, target: n3}
  - put: {key: x, value: before, at: n1}
  - put: {key: filler, past_snapshot: true, at: n1}
  - {fault: hold, id: stuck, dst: n3, messages: [install_snapshot], next: 1}
  - restart: n3
  - {wait_for: {affected: {by: stuck, at_least: 1}, timeout: 2s}, premise: true}
  - {name: its copy overtakes it, agree: {nodes: 3, timeout: 3s}, premise: true, skip_if_unmet: true}
  - put: {key: x, value: after, at: n1}
  - agree: {nodes: 3}
  - heal: stuck
  - sleep: 50ms
  - elect: n3
  - get: {key: x, value: after, at: n3}
