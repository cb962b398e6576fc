# The log grows entry by entry across the snapshot threshold. First a follower misses each entry, and
# restarts. At the next threshold all nodes restart after each, and vote with what is left of their logs.
# Fails with the bug: lost_snapshot_term
version: 1
name: faults at the threshold
description: Restarts and elections work just before, at, and just after a snapshot.
tags: [snapshots, crash]
needs: [snapshot_threshold]
points: [restart.log]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - agree: {nodes: 3}
  - put: {key: filler, near_snapshot: true}
  - repeat:
      times: 5
      steps:
        - {fault: kill, id: behind, target: follower}
        - put: {key: x}
        - restart: behind
        - sleep: 100ms
  - agree: {nodes: 3}
  - put: {key: filler, near_snapshot: true}
  - repeat:
      times: 4
      steps:
        - sleep: 60ms
        - {fault: blackout, restart_after: 0ms}
        - wait_for: {leader: stable}
        - {name: without a no-op this read is the next entry, get: {key: x}}
