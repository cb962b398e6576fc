# Every 400 ms the nodes are divided in another way: halves, a bridge, a ring, the leaders alone, ...
# The seed decides the divisions, so that the same seed repeats them in a simulated run.
# Fails with: logs_not_compared
version: 1
name: random partitions
description: Leaders change all the time, and no acknowledged write is lost.
tags: [network, partition]
cluster: {nodes: 5}
workload: {clients: 6, rate: 40}
steps:
  - wait_for: {leader: stable}
  - {fault: partition, shape: random, interval: 400ms, duration: 6s}
  - sleep: 6s
  - {name: several elections, expect: {messages: {type: request_vote, at_least: 10}}, premise: true}
  - agree: {nodes: 5}
