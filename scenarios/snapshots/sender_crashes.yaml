# The leader crashes while its snapshot is on the way to n3. The other node needs n3 for a quorum, and
# must send a snapshot of its own.
# Fails with: installed_state_not_loaded
version: 1
name: sender crashes
description: A new leader brings up a follower whose transfer was broken off.
tags: [snapshots, crash]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - put: {key: x, value: a, at: [n1, n2]}
  - include: parts/fall_behind.yml
  - {fault: kill, target: leader}
  - heal: snapshot
  - agree: {nodes: 2}
  - get: {key: x, value: a}
