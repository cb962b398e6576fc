# 6.5840 TestSnapshotInit3D. Nodes restart from a snapshot, write to their disks, and restart again.
# The write must not lose the snapshot.
# Fails with: sessions_not_restored
version: 1
name: snapshot init
tags: [lab, raft, part_d, snapshots, kill]
needs: [snapshot_threshold]
points: [snapshot.restart]
include: parts/raft.yml
cluster: {nodes: 3, snapshot_threshold: 10}
steps:
  - agree: {nodes: 3, times: 12}
  - expect: {snapshot: {of: all, log_index: 9}}
  - {fault: kill, target: all}
  - restart: all
  - agree: {nodes: 3}
  - {fault: kill, target: all}
  - restart: all
  - agree: {nodes: 3}
