# n3 installs a snapshot, and then all nodes crash. n3 must come back with the snapshot, and with the
# entries after it, although its own log once began elsewhere.
# Fails with: snapshot_never_synced
version: 1
name: restart after installing
description: An installed snapshot survives a power loss.
tags: [snapshots, crash]
needs: [snapshot_threshold]
points: [snapshot.installed, snapshot.restart]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - put: {key: x, value: a, at: [n1, n2]}
  - include: parts/fall_behind.yml
  - heal: snapshot
  - agree: {nodes: 3, times: 2}
  - {fault: power_loss, target: all, loses: all}
  - restart: [n1, n3]
  - get: {key: x, value: a}
  - agree: {nodes: 2}
