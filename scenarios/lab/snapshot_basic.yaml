# 6.5840 TestSnapshotBasic3D. Nodes take a snapshot every ten entries, and their logs stay below
# 2,000 bytes. No node falls behind.
# Fails with: log_never_compacted
version: 1
name: snapshot basic
tags: [lab, raft, part_d, snapshots]
needs: [snapshot_threshold]
include: parts/raft.yml
cluster: {nodes: 3, snapshot_threshold: 10}
steps:
  - {include: parts/snapshot_rounds.yml, with: {round: parts/snapshot_round.yml}}
