# 6.5840 TestManyPartitionsOneClient4A. In three rounds, one client works while partitions change.
# Every append must be there once, in order. Unlike the lab's clients, these are limited to 60
# operations per second, which keeps the evidence small.
# Fails with: logs_not_compared
version: 1
name: kv many partitions one client
tags: [lab, kv, partition]
include: parts/kv.yml
cluster: {nodes: 5}
workload: {clients: 1, rate: 60}
steps:
  - repeat:
      times: 3
      steps:
        - include: parts/kv_work_with_partitions.yml
        - {clients: finish, timeout: 30s}
        - clients: read_all
        - expect: {snapshot_bytes: {at_most: 0}}
