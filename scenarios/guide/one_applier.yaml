# Exactly one part of a node applies committed entries (Students' Guide, on the rules for servers).
# Messages arrive in bursts, so commitIndex advances several times while the disk is still busy.
# Fails with: entry_applied_twice
version: 1
name: one applier
description: Every node applies each entry once, in order.
tags: [guide, replication]
needs: [applied]
cluster: {nodes: 3, profile: figure2}
workload: {clients: 8, rate: 200, mix: {append: 80, read: 20}}
steps:
  - wait_for: {leader: stable}
  - {fault: clog, stall: 20ms}
  - sleep: 700ms
  - heal: all
  - {name: a follower need not catch up under load, clients: pause}
  - agree: {nodes: 3}
