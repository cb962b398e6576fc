# SPDX-License-Identifier: Apache-2.0
# A leader of etcd 3.4.23 that waits for its disk does not learn that it was deposed. Its leases run
# out, and it sends their revocations to its successor: https://github.com/etcd-io/etcd/issues/15247
version: 1
name: etcd lease after stalled disk
description: A deposed leader revokes leases that its successor has renewed.
tags: [etcd, known_bug, locks, disk]
scaled_by: 1
cluster: {kind: etcd, nodes: 3, election_timeout: {min: 300ms, max: 600ms}}
workload: {type: locks, clients: 24, rate: 100, keys: 24, ttl: 2s, request_timeout: 300ms}
steps:
  - repeat:
      times: 3
      steps:
        - sleep: 2s
        - {fault: slow_disk, target: leader, calls: sync, duration: 2500ms}
        - sleep: 3s
