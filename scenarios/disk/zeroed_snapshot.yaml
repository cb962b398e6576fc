# A block of a follower's snapshot reads as zeros.
# Fails with: snapshot_checksum_ignored
version: 1
name: zeroed snapshot
description: A node does not load a damaged snapshot.
tags: [disk]
needs: [snapshot_threshold, squall_files]
cluster: {nodes: 3, snapshot_threshold: 5}
steps:
  - agree: {nodes: 3, times: 7, value_size: 50000}
  - sleep: 100ms
  - {fault: corrupt_file, id: damaged, target: follower, file: snapshot, damage: zero_block}
  - restart: damaged
  - agree: {nodes: 2}
