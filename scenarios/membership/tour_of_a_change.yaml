# As disk/tour, for what a node writes when it joins and when the members change.
# Fails with the bug: commit_ahead_of_log
version: 1
name: tour of a change
description: A node recovers from a power loss at any place of a change of members.
tags: [membership, disk]
needs: [snapshot_threshold]
log_disk: true
cluster: {nodes: 3, voters: [n1, n2], snapshot_threshold: 10, trailing_entries: 0}
steps:
  - put: {key: old}
  - put: {key: x, near_snapshot: true}
  - put: {key: x, times: 4}
  - {add: n3, premise: true}
  - {wait_for: {caught_up: n3}, if_supported: true}
  - {mark: loses_power, nodes: n3}
  - restart: all
  - {add: n3, premise: true}
  - include: ../parts/after_a_power_loss.yml
  - wait_for: {voters: [n1, n2, n3]}
