# SPDX-License-Identifier: Apache-2.0
# After a kill, a server truncates the stream to its snapshot. That starts a goroutine which compresses
# the last block, although the block stays open. Seen in NATS 2.15.1: pass its binary as
# `--kind 'nats:PATH SYNC=always COMPRESSION=s2'`.
version: 1
name: nats compressed tail
description: After a kill, a server appends plain records to a compressed block, and can no longer read it.
tags: [nats, known_bug, needs_newer_version, crash]
scaled_by: 1
cluster: {kind: nats, nodes: 3, election_timeout: {min: 3s, max: 6s}}
workload: {type: queue, clients: 3, rate: 3, keys: 1, ttl: 6s, request_timeout: 3s, give_up_after: 6s}
steps:
  - sleep: 10s
  - {name: a clean stop leaves a snapshot, fault: terminate, target: all, restart_after: 0ms}
  - sleep: 20s
  - {fault: kill, target: all, restart_after: 0ms}
  - sleep: 20s
  - {name: the block leaves the cache, clients: pause}
  - sleep: 30s
  - clients: resume
  - sleep: 10s
finish: {timeout: 120s}
time_limit: 600s
