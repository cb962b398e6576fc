# The leader keeps one follower of four.
# Fails with: match_index_is_next_index
version: 1
name: blackbox leader in a minority
description: Two of five nodes commit nothing.
tags: [blackbox, partition]
include: parts/cluster.yml
cluster: {nodes: 5}
steps:
  - include: parts/served.yml
  - {mark: old, nodes: leader}
  - {fault: partition, groups: [[old, old+1]], duration: 1500ms}
  - sleep: 1800ms
