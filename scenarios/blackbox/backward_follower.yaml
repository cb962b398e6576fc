# A follower misses many entries. It returns at the moment when the leader is cut off.
# Fails with: logs_not_compared
version: 1
name: blackbox backward follower
description: A node that lacks committed entries does not become leader.
tags: [blackbox, partition]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - repeat:
      times: 3
      steps:
        - {mark: old, nodes: leader}
        - {fault: partition, id: behind, isolate: old+1}
        - sleep: 400ms
        - {fault: partition, isolate: old, duration: 700ms}
        - heal: behind
        - sleep: 1s
