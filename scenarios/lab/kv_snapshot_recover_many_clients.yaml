# 6.5840 TestSnapshotRecoverManyClients4B. In three rounds, 20 clients work. All nodes crash after
# each round. Every append must be there once, in order. Snapshots keep the logs within 8,000 bytes.
# Unlike the lab's clients, these are limited to 600 operations per second, which keeps the evidence
# small.
# Fails with: sessions_not_restored
version: 1
name: kv snapshot recover many clients
tags: [lab, kv, kill, snapshots]
needs: [snapshot_threshold]
points: [snapshot.restart]
include: parts/kv.yml
cluster: {nodes: 5, snapshot_threshold: 14}
workload: {clients: 20, rate: 600}
steps:
  - repeat:
      times: 3
      steps:
        - include: parts/kv_work.yml
        - include: parts/kv_crash.yml
        - {clients: finish, timeout: 30s}
        - clients: read_all
        - expect: {log_bytes: {at_most: 8000}}
