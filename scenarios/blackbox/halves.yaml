# Four nodes are split into two halves, twice.
# Fails with: quorum_of_half
version: 1
name: blackbox halves
description: Half of the nodes are no quorum.
tags: [blackbox, partition]
include: parts/cluster.yml
other_sizes: [3, 5]
cluster: {nodes: 4}
steps:
  - include: parts/served.yml
  - repeat:
      times: 2
      steps:
        - {fault: partition, shape: halves, duration: 1s}
        - sleep: 1300ms
