# The leader n1 reaches both learners and no other voter. That is three of five members, but one of
# three voters.
# Fails with: learners_count_in_quorums
version: 1
name: learners are no quorum
description: n1 does not acknowledge Bob's write, which the other voters never see.
tags: [membership, partition]
cluster: {nodes: 5, voters: [n1, n2, n3]}
steps:
  - {add: {nodes: n4, as: learner}, premise: true}
  - {add: {nodes: n5, as: learner}, premise: true, skip_if_unmet: true}
  - elect: {node: n1, keep: true}
  - agree: {nodes: 5}
  - {fault: partition, groups: [[n1, n4, n5]]}
  - put: {client: bob, key: x, value: b, at: n1, timeout: 200ms, retry: false, may_fail: true}
  - elect: n2
  - get: {key: x, value: "", at: n2}
  - put: {key: x, value: c, at: n2}
  - {name: nor do learners confirm a read, include: ../parts/everyone_is_asked.yml}
  - {name: or elect a leader, sleep: 600ms}
