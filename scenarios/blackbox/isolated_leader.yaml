# The leader is cut off from its peers, but not from the clients.
# Fails with: read_not_confirmed
version: 1
name: blackbox isolated leader
description: The old leader neither acknowledges a write nor serves a stale read.
tags: [blackbox, partition]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - {fault: partition, isolate: leader, duration: 1500ms}
  - sleep: 1800ms
