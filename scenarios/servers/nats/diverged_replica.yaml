# SPDX-License-Identifier: Apache-2.0
# In Debian 12's NATS 2.9.10, a follower whose log conflicts with the leader's takes the leader's
# term for its own entries, and keeps them. So a deposed leader applies writes that were never
# committed, in place of committed ones. A read shows that when its consumer lands on that replica.
version: 1
name: nats diverged replica
description: After a partition, the old leader has other messages under the same sequence numbers.
tags: [nats, known_bug, workload, set, partition]
scaled_by: 1
cluster: {kind: nats, nodes: 3, election_timeout: {min: 4s, max: 9s}}  # as fixed in NATS
workload: {type: set, clients: 8, rate: 10, keys: 1, reads_from: any, request_timeout: 2s,
           give_up_after: 4s}
steps:
  - wait_for: {leader: stable, as: old, timeout: 30s}
  - sleep: 1s
  - {fault: partition, id: cut, isolate: old}
  - wait_for: {leader: one, is_not: old, timeout: 40s}
  - sleep: 12s
  - heal: cut
  - sleep: 25s
finish: {timeout: 60s}
time_limit: 300s
