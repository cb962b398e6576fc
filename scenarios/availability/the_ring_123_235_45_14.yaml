# Only the links within {n1,n2,n3}, {n2,n3,n5}, {n4,n5} and {n1,n4} work. The leader n4 reaches n1
# and n5, which is just a majority; n2 and n3 do not hear it. Then n5 crashes, and n4 has no
# majority left.
# Fails with: outsider_deposes_leader, deaf_leader_stays
version: 1
name: the ring of 123, 235, 45 and 14
description: n4 leads undisturbed while it has a majority. Without one, another node takes over.
tags: [availability, partition]
needs: [pre_vote, check_quorum]
points: [pre_vote.leader_alive]
cluster: {nodes: 5}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - transfer: n4
  - {fault: partition, id: cut, groups: [[n1, n2, n3], [n2, n3, n5], [n4, n5], [n1, n4]]}
  - sleep: 2s
  - expect: {leader: one, is: n4}
  - expect: {term_unchanged: cut}
  - agree: {nodes: 3}
  - {expect: {acknowledged: {by: all, since: cut, at_least: 60}}, premise: true}

  - {name: n4 reaches only n1, fault: kill, target: n5}
  - wait_for: {leader: one, is_not: n4, timeout: 10s}
  - agree: {nodes: 3}
