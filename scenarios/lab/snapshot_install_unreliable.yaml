# 6.5840 TestSnapshotInstallUnreliable3D. Nodes take a snapshot every ten entries, and their logs
# stay below 2,000 bytes. In each of 30 rounds one node is isolated, and must catch up. The network
# is unreliable.
# Fails with: installed_state_not_loaded
version: 1
name: snapshot install unreliable
tags: [lab, raft, part_d, snapshots, partition, unreliable]
needs: [snapshot_threshold]
points: [snapshot.installed]
include: parts/raft.yml
cluster: {nodes: 3, snapshot_threshold: 10}
steps:
  - {fault: unreliable}
  - {include: parts/snapshot_rounds.yml, with: {round: parts/snapshot_round_disconnect.yml}}
  - expect: {messages: {type: install_snapshot, at_least: 1}}
