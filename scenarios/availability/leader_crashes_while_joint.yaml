# The leader copies a joint configuration to all nodes, and crashes before it can commit it. The
# other four are a majority of the old voters and of the new ones, so they owe a leader.
# Fails with: no_election_while_joint
version: 1
name: leader crashes while joint
description: Another node wins in the joint configuration and completes the change.
tags: [availability, membership, crash]
needs: [accepted, beyond_raft]
points: [members.change]
cluster: {nodes: 5, voters: [n1, n2, n3]}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: loss, percent: 100, id: unheard, src: [n2, n3], dst: n1}
  - {add: {nodes: [n4, n5], wait: false}, premise: true}
  - {wait_for: {entry: {log_index: 3, in: all}}, premise: true}
  - {wait_for: {affected: {by: unheard, at_least: 2}}, premise: true}
  - {fault: kill, target: n1}
  - heal: all
  - put: {key: x, value: a}
  - wait_for: {voters: [n1, n2, n3, n4, n5]}
