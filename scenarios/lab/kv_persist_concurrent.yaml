# 6.5840 TestPersistConcurrent4A. In three rounds, 5 clients work. All nodes crash after each round.
# Every append must be there once, in order. Unlike the lab's clients, these are limited to 150
# operations per second, which keeps the evidence small.
# Fails with: log_not_persisted
version: 1
name: kv persist concurrent
tags: [lab, kv, kill]
points: [restart.log]
include: parts/kv.yml
cluster: {nodes: 5}
workload: {clients: 5, rate: 75}
steps:
  - repeat:
      times: 3
      steps:
        - include: parts/kv_work.yml
        - include: parts/kv_crash.yml
        - {clients: finish, timeout: 30s}
        - clients: read_all
        - expect: {snapshot_bytes: {at_most: 0}}
