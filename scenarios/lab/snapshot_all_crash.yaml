# 6.5840 TestSnapshotAllCrash3D. Five times, all nodes crash and restart from snapshot and log. The
# lab asserts that the next command gets a higher index; here state_machine_safety does, because it
# allows no second command at an index.
# Fails with: snapshot_never_synced
version: 1
name: snapshot all crash
tags: [lab, raft, part_d, snapshots, kill]
needs: [snapshot_threshold]
points: [snapshot.restart]
include: parts/raft.yml
cluster: {nodes: 3, snapshot_threshold: 10}
steps:
  - agree: {nodes: 3}
  - repeat:
      times: 5
      steps:
        - repeat: {times: {min: 5, max: 14}, steps: [{agree: {nodes: 3}}]}
        - agree: {nodes: 3}
        - {fault: kill, target: all}
        - restart: all
        - agree: {nodes: 3}
  - expect: {snapshot: {of: all, log_index: 30}}
