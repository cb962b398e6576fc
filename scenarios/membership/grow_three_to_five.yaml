# n4 and n5 join n1, n2 and n3 in a single change, through a joint configuration, while clients
# work. Then n1 and n2 crash.
# Fails with: commit_by_first_configuration
version: 1
name: grow three to five
description: After the change n3, n4 and n5 are a quorum.
tags: [membership]
points: [members.new_quorum]
cluster: {nodes: 5, voters: [n1, n2, n3]}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable}
  - {name: n4 and n5 are not members yet, expect: {voters: [n1, n2, n3]}}
  - {add: [n4, n5], premise: true}
  - expect: {voters: [n1, n2, n3, n4, n5]}
  - {name: two crashes are too many for three voters, fault: kill, target: [n1, n2]}
  - agree: {nodes: 3}
  - restart: [n1, n2]
