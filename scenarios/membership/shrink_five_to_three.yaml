# n4 and n5 are removed in a single change, through a joint configuration, while clients work. Then
# both of them and n3 crash.
# Fails with: commit_by_first_configuration
version: 1
name: shrink five to three
description: After the change n1 and n2 are a quorum. Before it they were not.
tags: [membership]
points: [members.new_quorum]
cluster: {nodes: 5}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable}
  - remove: [n4, n5]
  - expect: {voters: [n1, n2, n3]}
  - {name: three crashes are too many for five voters, fault: kill, target: [n3, n4, n5]}
  - agree: {nodes: 2}
  - restart: n3
