# Each node reaches a majority, and no two reach the same one.
# Fails with: match_index_is_next_index
version: 1
name: blackbox ring
description: Overlapping majorities agree on one history.
tags: [blackbox, partition]
include: parts/cluster.yml
cluster: {nodes: 5}
steps:
  - include: parts/served.yml
  - {fault: partition, shape: majorities_ring, interval: 800ms, duration: 3s}
  - sleep: 3200ms
