# SPDX-License-Identifier: Apache-2.0
# A rejection tells the leader only the last entry, and each new catch-up waits for a timer. Seen in
# NATS 2.15.1: pass its binary as `--kind nats:PATH`.
version: 1
name: nats slow rollback
description: A deposed leader drops its uncommitted entries one by one, with stalls of 2 s, and cannot help a quorum until then.
tags: [nats, known_bug, needs_newer_version, partition]
scaled_by: 1
cluster: {kind: nats, nodes: 3, election_timeout: {min: 3s, max: 6s}}
workload: {type: mixed, clients: 3, rate: 2, keys: 1, mix: {read: 20, put: 80}, request_timeout: 2s, give_up_after: 4s}
steps:
  - wait_for: {leader: stable, as: old, timeout: 30s}
  - {fault: reset, target: old}
  - {fault: partition, id: cut, isolate: old, in_flight: cut}
  - put: {client: early, key: tail, at: old, times: 500, timeout: 10ms, retry: false, may_fail: true}
  - wait_for: {leader: one, is_not: old, as: new, timeout: 40s}
  - put: {client: writer, key: more, at: new, times: 700, may_fail: true}
  - heal: cut
  - sleep: 15s
  - {fault: kill, target: {of: all, except: [old, new]}}
  - sleep: 200s
finish: {timeout: 120s}
time_limit: 600s
