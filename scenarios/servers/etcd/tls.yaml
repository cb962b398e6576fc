# SPDX-License-Identifier: Apache-2.0
# The kind makes its certificate at the start of the run. In the simulator, a certificate of your own
# needs a `start_date` at which it is valid, as here.
version: 1
name: etcd with TLS
description: Peers that verify each other's certificates reconnect after a crash and a partition.
tags: [etcd, tls]
start_date: "2026-03-01"
cluster: {kind: "etcd:TLS=peers WIRE=off", nodes: 3}
workload: {clients: 4, rate: 100}
steps:
  - sleep: 300ms
  - {fault: kill, target: leader, restart_after: 300ms}
  - sleep: 600ms
  - {fault: partition, isolate: leader, duration: 500ms}
  - sleep: 700ms
