# 6.5840 TestPersistOneClient4A. In three rounds, one client works. All nodes crash after each
# round. Every append must be there once, in order. Unlike the lab's clients, these are limited to
# 60 operations per second, which keeps the evidence small.
# Fails with: log_not_persisted
version: 1
name: kv persist one client
tags: [lab, kv, kill]
points: [restart.log]
include: parts/kv.yml
cluster: {nodes: 5}
workload: {clients: 1, rate: 60}
steps:
  - include: parts/kv_work.yml
  - include: parts/kv_crash.yml
  - {clients: finish, timeout: 30s}
  - clients: read_all
  - name: two more rounds, which a server skips
    if_supported: true
    repeat:
      times: 2
      steps:
        - include: parts/kv_work.yml
        - include: parts/kv_crash.yml
        - {clients: finish, timeout: 30s}
        - clients: read_all
        - expect: {snapshot_bytes: {at_most: 0}}
