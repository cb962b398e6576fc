# Two halves do not hear each other, but one node hears both: each half has a majority together with
# it. Without PreVote the halves may keep deposing each other. When that node crashes, no majority is
# left, although four of five nodes are up.
# Fails with: quorum_of_half
version: 1
name: bridge
description: The cluster stops without the node in the middle, and goes on after the partition.
tags: [network, partition, crash]
cluster: {nodes: 5}
workload: {clients: 4, rate: 40}
steps:
  - wait_for: {leader: stable}
  - {fault: partition, id: bridge, shape: bridge}
  - sleep: 2s
  - {expect: {acknowledged: {by: all, since: bridge, at_least: 20}}, premise: true}
  - {fault: kill, id: crash, target: bridge}
  - sleep: 2s
  - expect: {acknowledged: {by: all, since: crash, after: 500ms, at_most: 0}}
  - restart: crash
  - heal: bridge
  - agree: {nodes: 5}
