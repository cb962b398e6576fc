# All nodes are cut off one by one and return in another order, as in FoundationDB's tests. From the
# third node on, no majority is left.
# Fails with: match_index_is_next_index
version: 1
name: swizzle
description: Nobody acknowledges anything while three nodes or more are cut off. Then the cluster goes on.
tags: [network, partition]
cluster: {nodes: 5}
workload: {clients: 4, rate: 40}
steps:
  - wait_for: {leader: stable}
  - {fault: swizzle, id: cut, target: all, interval: 400ms}
  - sleep: 2400ms
  - expect: {acknowledged: {by: all, since: cut, after: 1200ms, at_most: 0}}
  - sleep: 1600ms
  - agree: {nodes: 5}
  - {name: the same with messages that wait, fault: swizzle, id: jam, target: all, interval: 200ms, clog: true}
  - sleep: 1200ms
  - expect: {acknowledged: {by: all, since: jam, after: 700ms, at_most: 0}}
  - agree: {nodes: 5}
