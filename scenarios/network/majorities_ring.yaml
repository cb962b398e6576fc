# Each node reaches its two neighbours in a ring, which is a majority, and no two nodes reach the same
# one. The leader must be content with its own majority, and the two other nodes must not depose it.
# Fails with: outsider_deposes_leader
version: 1
name: majorities ring
description: Exactly the leader and its neighbours apply a new entry, and the leader stays.
tags: [network, partition]
needs: [pre_vote]
points: [pre_vote.leader_alive]
cluster: {nodes: 5}
steps:
  - agree: {nodes: 5}
  - wait_for: {leader: stable, as: first}
  - {fault: partition, id: ring, shape: majorities_ring}
  - agree: {nodes: 3}
  - sleep: 1s
  - start: {target: leader, accepted: true, as: write2}
  - wait_for: {applied: {commands: write2, at_least: 3}}
  - sleep: 100ms
  - expect: {applied: {commands: write2, exactly: 3}}
  - expect: {leader: one, is: first}
  - heal: ring
  - agree: {nodes: 5}
