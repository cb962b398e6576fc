# SPDX-License-Identifier: Apache-2.0
# Pods get a new address at each restart, and keep only their names.
version: 1
name: etcd at new addresses
description: All members return at new addresses, and their names follow two seconds later.
tags: [etcd]
scaled_by: 1
cluster: {kind: "etcd:PEERS=names", nodes: 3}
workload: {rate: 20}
steps:
  - {fault: dns, target: all, record: stale, duration: 2s}
  - {fault: kill, target: all, address: new, restart_after: 100ms}
  - sleep: 3s
