# A node compacts its own log, and stops. Then it has the only copy of a write, and a node with an
# older log asks for its vote.
# Fails with: snapshot_rename_not_synced, in clean-at_its_end
version: 1
name: compaction
description: The node restarts with the log that it had, and refuses the vote.
tags: [snapshots, combination]
needs: [snapshot_threshold]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
parts:
  log:
    clean: {}
    had_a_tail:
      description: It has dropped entries that reach beyond its next snapshot.
      steps:
        - {mark: gone, nodes: first}
        - {fault: partition, id: alone, isolate: gone}
        - start: {target: gone, count: 15, wait: false}
        - wait_for: {leader: one, is_not: gone}
        - heal: alone
        - wait_for: {leader: stable}
  snapshot:
    at_its_end:
      steps: [put: {key: x, times: 3}]
    before_its_end:
      steps: [put: {key: x, times: 5}]
    the_fourth:
      description: A store may rewrite its log only after several snapshots.
      needs: [frequent_snapshots]
      steps: [put: {key: x, times: 35}]
steps:
  - include: ../parts/before_it_leaves.yml
  - $log
  - {wait_for: {leader: one, is_not: gone, as: last}, premise: true}
  - {mark: stale, nodes: {of: all, except: [gone, last]}}
  - {fault: kill, target: stale}
  - put: {key: filler, near_snapshot: true}
  - $snapshot
  - {name: a server may compact only now and then, sleep: 300ms}
  - {fault: freeze_timers, target: gone, if_supported: true}
  - {fault: power_loss, target: [gone, last], loses: all, model: posix, if_supported: true}
  - {unless: {down: gone}, fault: power_loss, target: [gone, last], loses: all, if_supported: true}
  - {unless: {down: gone}, fault: kill, target: [gone, last]}
  - restart: [gone, stale]
  - wait_for: {message: {dst: stale, messages: [pre_vote_reply, request_vote_reply]}, timeout: 2s, may_fail: true}
    if_supported: true
  - sleep: 30ms
  - heal: all
  - get: {key: x, at: [gone, stale]}
