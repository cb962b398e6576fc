# The leader is cut off for longer than a failover takes, and clients keep adding to it.
# A system that documents such a loss passes, and the account says how many it lost.
# Fails with the plant: set_lost
version: 1
name: blackbox set isolated leader
description: No acknowledged element is lost in a failover.
tags: [blackbox, workload, set, partition]
include: parts/cluster.yml
cluster: {kind: etcd}  # --kind replaces it
workload: {type: set}
steps:
  - include: parts/served.yml
  - {mark: old, nodes: leader}
  - {fault: partition, isolate: old, duration: 2s}
  - sleep: 3s
  - include: parts/served.yml
