# After a partition n1 and n2 both believe that they lead, in different terms. Alice writes at n2,
# and Bob at n1, which accepts his command at the same index. A test that takes the first leader
# that it finds makes Bob's mistake.
# Fails with: quorum_of_half, match_index_is_next_index, answered_by_index_alone
version: 1
name: client between two leaders
description: Alice's write is committed. Bob's is not acknowledged in its place.
tags: [guide, partition, sessions]
points: [conflict.replaced]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: partition, isolate: n1}
  - put: {client: bob, key: y, at: n1, wait: false, retry: false, may_fail: true}
  - elect: {node: n2, keep: true}
  - put: {client: alice, key: x, value: a, at: n2}
  - sleep: 100ms
  - expect: {operation: {client: bob, is: open}}
  - heal: all
  - sleep: 300ms
  - get: {key: x, value: a}
  - {name: "the checks compare this with the answer to Bob, whose write a server may pass on", get: {key: y}}
