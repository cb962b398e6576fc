# The steps before the mark visit each part of a node's storage code. A suite then repeats them with
# a power loss in each disk context that they have reached, and the mark names its victim.
# Fails with the bug: commit_ahead_of_log, in the_log
version: 1
name: tour
description: A node recovers from a power loss at any place of its storage code.
tags: [disk, combination]
log_disk: true
cluster: {nodes: 3}
parts:
  of:
    the_log:
      description: A leader drops a long tail. Then it restarts, and catches up in one batch.
      steps:
        - {fault: partition, id: alone, isolate: first, may_not_match: true}
        - put: {client: open, key: tail, at: first, wait: false, retry: false, may_fail: true}
        - {start: {target: first, count: 12, wait: false}, if_supported: true}
        - wait_for: {leader: one, is_not: first}
        - put: {key: x, at: [first+1, first+2]}
        - heal: alone
        - {wait_for: {caught_up: first}, if_supported: true}
        - put: {key: z}
        - {fault: kill, target: first}
        - put: {key: z, times: 2}
        - restart: first
        - {wait_for: {caught_up: first}, if_supported: true}
    snapshots:
      description: Two nodes take snapshots, and the third installs one.
      needs: [snapshot_threshold]
      tags: [snapshots]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      steps:
        - {fault: kill, target: first+1}
        - put: {key: x, past_snapshot: true}
        - restart: first+1
        - {wait_for: {caught_up: first+1}, if_supported: true}
        - put: {key: z, times: 2}
steps:
  - wait_for: {leader: stable, as: first}
  - put: {key: old}
  - put: {key: x}
  - $of
  - {mark: loses_power, nodes: first}
  - include: ../parts/after_a_power_loss.yml
