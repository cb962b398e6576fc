# SPDX-License-Identifier: Apache-2.0
# Redis documents this under "Consistency under partitions" in its page on Sentinel, so the run
# passes and counts the lost writes. It fails with `promises: all`.
version: 1
name: redis leader in a minority
description: A primary that is cut off acknowledges writes, and drops them when it becomes a replica.
tags: [redis-sentinel, partition]
scaled_by: 1
cluster: {kind: redis-sentinel, nodes: 3, election_timeout: {min: 1s, max: 2s}}
workload: {type: set, clients: 6, rate: 100, request_timeout: 1s, give_up_after: 3s}
steps:
  - wait_for: {leader: stable, as: old, timeout: 30s}
  - sleep: 1s
  - {fault: partition, id: alone, isolate: old}
  - wait_for: {leader: one, is_not: old, timeout: 30s}
  - sleep: 1s
  - heal: alone
  - wait_for: {leader: stable, timeout: 30s}
finish: {timeout: 40s}
time_limit: 120s
