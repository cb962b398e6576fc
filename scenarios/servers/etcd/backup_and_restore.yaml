# SPDX-License-Identifier: Apache-2.0
# Its actions run etcdctl.
version: 1
name: etcd backup and restore
description: A cluster is restored from a backup, then forced down to one member, and grows again.
tags: [etcd, maintenance, membership]
cluster: {kind: etcd, nodes: 3}
workload: {clients: 4, rate: 40, keys: 4}
steps:
  - sleep: 300ms
  - run: {action: backup, target: leader}
  - sleep: 200ms
  - recover: {by: restore, may_lose: true}
  - wait_for: {leader: stable}
  - recover: {by: force_new_cluster, nodes: n1, may_lose: true}
  - add: n2
  - add: n3
  - sleep: 500ms
