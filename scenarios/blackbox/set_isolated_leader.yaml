# The leader is cut off for longer than a failover takes, and clients keep adding to it.
version: 1
name: blackbox set isolated leader
description: No acknowledged element is lost in a failover.
tags: [blackbox, workload, set, partition]
include: parts/cluster.yml
workload: {type: set}
steps:
  - include: parts/served.yml
  - {mark: old, nodes: leader}
  - {fault: partition, isolate: old, duration: 2s}
  - sleep: 3s
  - include: parts/served.yml
