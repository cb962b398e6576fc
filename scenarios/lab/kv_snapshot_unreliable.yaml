# 6.5840 TestSnapshotUnreliable4B. In three rounds, 5 clients work over the unreliable network.
# Every append must be there once, in order. Snapshots keep the logs within 8,000 bytes. Unlike the
# lab's clients, these are limited to 150 operations per second, which keeps the evidence small.
# Fails with: retry_executed_again
version: 1
name: kv snapshot unreliable
tags: [lab, kv, unreliable, snapshots]
needs: [snapshot_threshold]
include: parts/kv.yml
cluster: {nodes: 5, snapshot_threshold: 14}
workload: {clients: 5, rate: 150}
steps:
  - {fault: unreliable}
  - repeat:
      times: 3
      steps:
        - include: parts/kv_work.yml
        - {clients: finish, timeout: 30s}
        - clients: read_all
        - expect: {log_bytes: {at_most: 8000}}
