# The leader n1 cannot send to n2 and n3, but hears them. They miss its heartbeats and ask for votes in
# vain, because n4 and n5 follow n1. Then n4 is deaf to everyone, and n1 has no majority left.
# Fails with: deaf_leader_stays
version: 1
name: one-way links
description: n1 leads on with n4 and n5. Without n4 it steps down.
tags: [network, partition]
needs: [pre_vote, check_quorum]
cluster: {nodes: 5}
steps:
  - agree: {nodes: 5}
  - transfer: n1
  - {fault: partition, id: mute, links: [[n1, n2], [n1, n3]]}
  - agree: {nodes: 3}
  - sleep: 1s
  - start: {target: leader, accepted: true, as: write2}
  - wait_for: {applied: {commands: write2, at_least: 3}}
  - sleep: 100ms
  - expect: {applied: {commands: write2, exactly: 3}}
  - expect: {leader: one, is: n1}
  - {fault: partition, id: deaf, links: [[all, n4]]}
  - put: {key: x, value: a}
  - wait_for: {leader: one, is_not: n1}
