# RedisRaft issue 17. No message of the leader n1 arrives, and an operator asks it to remove all
# other nodes. If it counted only the new voters, it would be a cluster of its own beside n2 and n3.
# Fails with: joint_commit_needs_new_voters_only, no_joint_configuration, configuration_not_rolled_back
version: 1
name: isolated leader changes members
description: n1 commits neither the change nor Bob's write, and drops both when it returns.
tags: [production, membership, partition]
cluster: {nodes: 3, node_settings: {n1: {check_quorum: false}}}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: loss, percent: 100, src: n1}
  - {fault: loss, percent: 100, dst: n1}
  - remove: {nodes: [n2, n3], timeout: 50ms, may_fail: true}
  - put: {client: bob, key: x, value: b, at: n1, timeout: 200ms, retry: false, may_fail: true}
  - elect: n2
  - get: {key: x, value: "", at: n2}
  - heal: all
  - {wait_for: {converged: true}, if_supported: true}
  - agree: {nodes: 3}
  - expect: {voters: [n1, n2, n3]}
