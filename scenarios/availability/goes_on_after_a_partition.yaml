# The leader of five nodes is isolated. The four others get enough time for an election while it is
# away, and all five do after it has returned.
# Fails with: loyal_to_a_dead_leader
version: 1
name: goes on after a partition
description: On its side of the partition, and after the partition, a quorum elects a leader in time, commits and answers.
tags: [availability, partition]
points: [timeout.follower]
other_sizes: [3]
cluster: {nodes: 5}
workload: {clients: 4, rate: 20}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: partition, id: cut, isolate: first}
  - {name: four nodes without faults, sleep: 2800ms}
  - expect: {leader: one, is_not: cut}
  - heal: cut
  - {name: five nodes without faults, sleep: 2800ms}
  - {name: TCP may wait long before it sends again, wait_for: {leader: stable, timeout: 7s}}
