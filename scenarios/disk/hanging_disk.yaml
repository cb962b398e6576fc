# The disk of the leader hangs. Its heartbeats need no disk, so its followers see no reason for an
# election, although it answers no client. It must give way.
# Fails with: stalled_leader_stays
version: 1
name: hanging disk
description: A leader whose disk hangs does not block the healthy nodes.
tags: [disk, incident]
needs: [check_quorum, beyond_raft]
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable, as: old}
  - put: {key: x, value: before}
  - {fault: slow_disk, target: old}
  - put: {key: x, value: during}
  - get: {key: x, value: during}
