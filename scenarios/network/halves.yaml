# Four nodes are split into two halves. Neither has a majority, so the leader steps down, and no node
# can take its place.
# Fails with: quorum_of_half
version: 1
name: halves
description: Nobody acknowledges anything while the cluster is split in two halves. Afterwards it goes on.
tags: [network, partition]
needs: [check_quorum]
cluster: {nodes: 4}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - {fault: partition, id: cut, shape: halves}
  - sleep: 2s
  - wait_for: {leader: none}
  - {name: a lease may last an election timeout, expect: {acknowledged: {by: all, since: cut, after: 300ms, at_most: 0}}}
  - heal: cut
  - agree: {nodes: 4}
