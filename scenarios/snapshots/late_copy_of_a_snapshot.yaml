# n3 installs a snapshot and acknowledges a later write. Then a copy of the same InstallSnapshot
# arrives. When n1 crashes, n3 has the only copy of the write.
# Fails with: older_snapshot_installed
version: 1
name: late copy of a snapshot
description: n3 ignores the old snapshot, and the write survives.
tags: [snapshots, duplicate]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - elect: {node: n1, keep: true}
  - {fault: kill, target: n3}
  - put: {key: y, times: 10, at: n1}
  - {fault: duplicate, percent: 100, latency: 500ms, messages: [install_snapshot]}
  - restart: n3
  - agree: {nodes: 3}
  - {fault: partition, isolate: n2}
  - put: {key: x, value: a, at: n1}
  - {name: the copy arrives, sleep: 600ms}
  - {fault: kill, target: n1}
  - heal: all
  - get: {key: x, value: a, at: [n2, n3]}
