# A node writes its snapshot and its log separately, and may crash in between (Students' Guide, on
# log compaction). n3 is killed at the moment at which it installs a snapshot, again and again. In
# the simulator, some of these crashes leave the new snapshot beside the old log.
# Fails with: old_log_kept_after_crash, log_replayed_over_snapshot
version: 1
name: crash between snapshot and log
description: After each restart a node continues behind its snapshot, and applies no entry twice.
tags: [guide, snapshot, crash]
needs: [snapshot_threshold, reads]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 4, trailing_entries: 2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - repeat:
      times: 12
      steps:
        - append: {key: x, times: 8, at: [n1, n2]}
        - {fault: partition, id: starting, isolate: n3, may_not_match: true}
        - restart: n3
        - expect: {current_term: {of: n3, at_least: 1}}
        - parallel:
            - heal: starting
            - {when: {event: {type: snapshot_installed, by: n3}}, fault: kill, target: n3}
  - restart: n3
  - {name: n2 has entries that its snapshot covers, fault: kill, target: n2}
  - restart: n2
  - get: {key: x, at: n2}
  - get: {key: x, at: n3}
