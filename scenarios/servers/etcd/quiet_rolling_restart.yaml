# SPDX-License-Identifier: Apache-2.0
# An operator expects that clients do not notice an upgrade.
version: 1
name: etcd quiet rolling restart
description: No client that reads sees an error during a rolling restart.
tags: [etcd]
scaled_by: 1
cluster: {kind: etcd, nodes: 3}
workload: {rate: 50, mix: {read: 100}}
steps:
  - {fault: rolling_restart}
  - sleep: 6s
  - expect: {errors: {at_most: 0}}
