# SPDX-License-Identifier: Apache-2.0
# With `lookups: fail`, the failover takes four seconds: it needs no name.
version: 1
name: sentinel lookups hang
description: The primary dies while lookups hang. The sentinels block on them, and never fail over.
tags: [redis-sentinel, known_bug]
seed: 1
scaled_by: 1
cluster: {kind: "redis-sentinel:PEERS=names", nodes: 3, election_timeout: {min: 2s, max: 4s}}
steps:
  - wait_for: {leader: stable, timeout: 30s}
  - {fault: resolver, target: all, lookups: hang}
  - {fault: kill, target: leader}
  - wait_for: {event: {type: printed, text: switch-master}, timeout: 60s}
