# Slow links make transactions overlap. The leader is cut off while they are open, and its successor pauses.
# The check looks for cycles that the promised isolation forbids.
# Fails with the plant: stale_transaction
version: 1
name: blackbox transactions failover
description: Transactions keep their isolation across changes of leader.
tags: [blackbox, workload, transactions, partition]
include: parts/cluster.yml
cluster: {kind: etcd}  # --kind replaces it
workload: {type: transactions, keys: 3}
steps:
  - include: parts/served.yml
  - {fault: delay, latency: 10ms, distribution: exponential, duration: 2500ms}
  - sleep: 300ms
  - {fault: partition, isolate: leader, duration: 1s}
  - sleep: 1200ms
  - {fault: pause, target: leader, duration: 1s}
  - sleep: 1200ms
  - include: parts/served.yml
