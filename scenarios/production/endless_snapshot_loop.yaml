# The leader takes snapshots faster than it can send one to n3. If each new snapshot restarted the
# transfer, or if the leader kept no entries behind its snapshots, n3 would receive snapshots for
# ever and never serve a read.
# Fails with: transfer_restarts_for_each_snapshot
version: 1
name: endless snapshot loop
description: n3 installs one snapshot and continues from the log, while the load goes on.
tags: [production, snapshot]
needs: [snapshot_threshold, snapshot_chunk_bytes, reads]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 150, snapshot_chunk_bytes: 64}
workload: {clients: 4, rate: 150, value_size: 60, mix: {put: 100}}
steps:
  - elect: n1
  - {fault: kill, target: n3}
  - wait_for: {snapshot: {of: n1, log_index: 170}, timeout: 10s}
  - {fault: delay, latency: 20ms, messages: [install_snapshot]}
  - restart: n3
  - get: {key: x, at: n3, timeout: 5s}
