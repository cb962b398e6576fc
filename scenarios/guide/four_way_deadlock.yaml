# The four-way deadlock of the Students' Guide needs a client's request at the moment at which a
# node has committed entries to apply. Here all nodes get requests, and their messages arrive in
# bursts, so that this moment comes often.
# Fails with: four_way_deadlock
version: 1
name: four way deadlock
description: Under load every node goes on applying entries and answering clients.
tags: [guide, sessions]
needs: [speed]
other_sizes: [5]
cluster: {nodes: 3}
workload: {clients: 32, rate: 1000, reads_from: any, mix: {read: 60, put: 40}}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: clog, id: one_late, stall: 5ms, dst: first+1}
  - sleep: 400ms
  - heal: one_late
  - {fault: clog, stall: 5ms, dst: first+2}
  - sleep: 400ms
  - heal: all
  - {name: a follower need not catch up under load, clients: pause}
  - agree: {nodes: 3}
