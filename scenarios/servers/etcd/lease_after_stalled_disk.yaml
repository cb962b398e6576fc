# SPDX-License-Identifier: Apache-2.0
# A leader of etcd 3.4.23 that waits for its disk does not learn that it was deposed. Its leases run
# out, and it sends their revocations to its successor: https://github.com/etcd-io/etcd/issues/15247
version: 1
name: etcd lease after stalled disk
description: A deposed leader revokes leases that its successor has renewed.
tags: [etcd, known_bug, locks, disk]
scaled_by: 1
cluster: {kind: etcd, nodes: 3, election_timeout: {min: 300ms, max: 600ms}}
# Few holders renew their lease, so the scenario needs many clients.
workload: {type: locks, clients: 300, rate: 250, keys: 150, ttl: 2s, reads_from: any, request_timeout: 200ms}
steps:
  - repeat:
      times: 3
      steps:
        - sleep: 1s
        - {fault: slow_disk, target: leader, calls: sync, duration: 2200ms}
        - sleep: 2500ms
