# Each node reaches its two neighbours in a ring, which is a majority, and no two nodes reach the same
# one. The leader must be content with its own majority, and the two other nodes must not depose it.
# Fails with: outsider_deposes_leader
version: 1
name: majorities ring
description: Exactly the leader and its neighbours apply a new entry, and the leader stays.
tags: [network, partition]
needs: [pre_vote]
cluster: {nodes: 5, noop_on_election: false, reads: log}
steps:
  - agree: {nodes: 5, log_index: 1}
  - wait_for: {leader: stable, as: first}
  - {fault: partition, id: ring, shape: majorities_ring}
  - agree: {nodes: 3, log_index: 2}
  - sleep: 1s
  - expect: {applied: {log_index: 2, exactly: 3}}
  - expect: {leader: one, is: first}
  - heal: ring
  - wait_for: {applied: {log_index: 2, exactly: 5}}
