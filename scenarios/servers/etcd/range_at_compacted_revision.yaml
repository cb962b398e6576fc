# SPDX-License-Identifier: Apache-2.0
# https://github.com/etcd-io/etcd/issues/18667, in Debian's etcd 3.4.23 and 3.5.16. It needs no fault.
# Only the member that serves a transaction executes its ranges. If one is at a compacted revision,
# that member rejects the transaction, and the others apply its writes.
version: 1
name: etcd range at a compacted revision
description: A transaction that reads a compacted revision makes the replicas diverge.
tags: [etcd, known_bug, maintenance, replicas]
cluster: {kind: "etcd:RANGES=past", nodes: 3}
workload: {clients: 6, rate: 200, mix: {put: 100}}
steps:
  - repeat: {times: 4, steps: [sleep: 200ms, run: compact]}
  - sleep: 500ms
