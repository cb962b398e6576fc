# The students' guide warns of a crash between the writes of the snapshot and of the log. Here the
# power fails just before the snapshot gets its name.
# Fails with: log_cut_before_the_snapshot
version: 1
name: between snapshot and log
description: A node restarts after a power loss in the middle of a snapshot.
tags: [disk]
needs: [snapshot_threshold, squall_files]
cluster: {nodes: 3, snapshot_threshold: 5, trailing_entries: 0}
steps:
  - parallel:
      - {fault: power_loss, target: follower, before: {call: rename, file: snapshot}, restart_after: 0ms}
      - agree: {nodes: 2, times: 7}
  - agree: {nodes: 3}
