# The watchers of a cut-off leader fall behind, and must see none of the writes that it never commits.
# After the partition they must catch up with the others.
# Fails with the plant: watchers_disagree
version: 1
name: blackbox watch partition
description: All watchers see the same events in the same order.
tags: [blackbox, workload, watch, partition]
include: parts/cluster.yml
cluster: {kind: etcd}  # --kind replaces it
workload: {type: watch, keys: 2}
steps:
  - include: parts/served.yml
  - {fault: partition, isolate: leader, duration: 1500ms}
  - sleep: 2s
  - include: parts/served.yml
