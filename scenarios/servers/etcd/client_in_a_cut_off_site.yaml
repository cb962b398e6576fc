# SPDX-License-Identifier: Apache-2.0
# A client that can reach only its own site gets errors, and never a stale answer.
version: 1
name: etcd client in a cut-off site
description: The clients sit beside n3. Their connections break, and then their site is cut off.
tags: [etcd]
scaled_by: 1
cluster: {kind: etcd, nodes: 3}
workload: {rate: 50, at: [n3], remote_drivers: true, abandon: 5}
steps:
  - {fault: hold, src: n3, dst: clients, duration: 300ms}
  - sleep: 200ms
  - {fault: reset, target: n3, port: 2379}
  - {fault: partition, isolate: n3, duration: 2s}
  - sleep: 3s
  - expect: {errors: {at_least: 1}}
