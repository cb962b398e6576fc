# 6.5840 TestPersistPartitionUnreliableLinearizable4A. In three rounds, 15 clients work on shared
# keys over the unreliable network while partitions change. All nodes crash after each round. The
# history must be linearizable. Unlike the lab's clients, these are limited to 225 operations per
# second, which keeps the evidence small.
# Fails with: retry_executed_again
version: 1
name: kv persist partition unreliable linearizable
tags: [lab, kv, unreliable, kill, partition]
points: [restart.log]
include: parts/kv.yml
cluster: {nodes: 7}
workload:
  type: mixed
  clients: 15
  rate: 225
  private_keys: false
  keys: 15
  mix: {append: 50, put: 5, read: 45}
steps:
  - {fault: unreliable}
  - repeat:
      times: 3
      steps:
        - include: parts/kv_work_with_partitions.yml
        - include: parts/kv_crash.yml
        - {clients: finish, timeout: 30s}
        - clients: read_all
        - expect: {snapshot_bytes: {at_most: 0}}
