# n3 is lost for good, and n4 takes its place: a single change adds n4 and removes n3, with the
# votes of the remaining nodes.
# Fails with: commit_by_first_configuration
version: 1
name: replace a node
description: n4 is a voter in place of n3, and the cluster survives the next crash.
tags: [membership, crash]
points: [members.new_quorum]
cluster: {nodes: 4, voters: [n1, n2, n3]}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable}
  - {name: n3 is lost, fault: kill, id: lost, target: n3}
  - {add: {nodes: n4, replacing: lost}, premise: true}
  - expect: {voters: [n1, n2, n4]}
  - {name: the next crash, fault: kill, target: n1}
  - agree: {nodes: 2}
