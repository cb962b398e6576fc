# Of two voters and a learner, the leader and the learner are cut off together.
# Fails with: learners_count_in_quorums
version: 1
name: leader keeps only a learner
description: A learner's acknowledgement commits nothing.
tags: [membership]
cluster: {nodes: 3, voters: [n1, n2]}
steps:
  - elect: n1
  - {add: {nodes: n3, as: learner}, premise: true}
  - agree: {nodes: 3}
  - {fault: partition, isolate: n2}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {entry: {client: bob, in: n3}}, premise: true}
  - sleep: 100ms
  - expect: {operation: {client: bob, is: open}}
