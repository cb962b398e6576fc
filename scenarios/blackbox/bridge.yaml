# Two groups hear nothing of each other, but one node reaches both.
# Fails with: match_index_is_next_index
version: 1
name: blackbox bridge
description: The node between two groups gives only one of them a quorum.
tags: [blackbox, partition]
other_sizes: [3]
include: parts/cluster.yml
cluster: {nodes: 5}
steps:
  - include: parts/served.yml
  - {fault: partition, shape: bridge, interval: 800ms, duration: 3s}
  - sleep: 3200ms
