# SPDX-License-Identifier: Apache-2.0
# A member that is killed between the write and the fsync of an entry finds it in the page cache at
# its next start. It does not sync the WAL that it has read, and acknowledges the entry at once.
version: 1
name: etcd acknowledges from the page cache
description: A kill and then a power loss of one follower lose an acknowledged write.
tags: [etcd, known_bug, disk]
scaled_by: 1
cluster: {kind: etcd, election_timeout: {min: 1s, max: 2s}}
finish: {timeout: 30s}
steps:
  - transfer: n1
  - put: {key: x, value: old, at: n1}
  - sleep: 300ms
  - {fault: partition, id: cut, isolate: n3}
  - {fault: slow_disk, id: slow, target: n2, calls: sync, file: "*.wal", latency: 5s}
  - put: {client: writer, key: x, value: new, at: n1, wait: false, retry: false, timeout: 3s, may_fail: true}
  - sleep: 50ms
  - {fault: kill, target: n2, restart_after: 0ms}
  - sleep: 1s
  - {fault: partition, isolate: n1}
  - {fault: power_loss, target: n2, loses: all}
  - heal: slow
  - heal: cut
  - restart: n2
  - sleep: 5s
  - get: {key: x, at: n3, timeout: 10s}
