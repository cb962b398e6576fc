# n3 has a write only by a snapshot, and then leads. Its log may be empty, so its requests must name
# the last entry of the snapshot.
# Fails with: installed_state_not_loaded
version: 1
name: installed then elected
description: A node that has installed a snapshot can lead, and serves its state.
tags: [snapshots, election]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - put: {key: x, value: a, at: [n1, n2]}
  - include: parts/fall_behind.yml
  - heal: snapshot
  - agree: {nodes: 3}
  - elect: n3
  - get: {key: x, value: a, at: n3}
  - agree: {nodes: 3}
