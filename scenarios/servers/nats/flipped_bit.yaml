# SPDX-License-Identifier: Apache-2.0
# One bit flips in the stream's file on one follower. Two intact copies remain, but the follower
# does not repair its own, and may still become leader.
# The reads are plain ones: a fenced read cannot tell a damaged leader from a stale one, and fails.
version: 1
name: nats flipped bit
description: A replica with a damaged message block leads, and acknowledged writes are gone.
tags: [nats, known_bug, disk]
scaled_by: 1
cluster: {kind: "nats:READS=leader", nodes: 3}
# With long values the bit is nearly always in a value. In a length, it would stop the server.
workload: {clients: 4, rate: 100, operations: 25, keys: 50, value_size: 2000, mix: {put: 1}}
steps:
  - wait_for: {leader: stable, as: old, timeout: 30s}
  - {clients: finish, timeout: 30s}
  - {fault: corrupt_file, target: old+1, file: "*/KV_squall/msgs/*.blk", damage: flip_bit,
     restart_after: 0ms}
  - wait_for: {leader: stable, timeout: 30s}
  - name: the other follower falls behind, so that only the damaged one can succeed the leader
    fault: partition
    id: behind
    isolate: old+2
  - put: {key: x, at: old, timeout: 20s}
  - {fault: kill, target: old}
  - heal: behind
  - wait_for: {leader: one, is_not: old, timeout: 40s}
  - {clients: read_all, timeout: 20s}
finish: {timeout: 40s}
time_limit: 240s
