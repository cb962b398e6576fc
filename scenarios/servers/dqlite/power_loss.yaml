# SPDX-License-Identifier: Apache-2.0
# dqlite writes its log with io_submit, to files that it has opened for synchronous writes.
version: 1
name: dqlite power loss
description: Acknowledged writes survive a power loss on all nodes.
tags: [dqlite, crash, disk]
scaled_by: 1
cluster: {kind: dqlite, nodes: 3}
workload: {type: set, clients: 4, rate: 40, request_timeout: 2s, give_up_after: 10s}
steps:
  - wait_for: {leader: stable, timeout: 30s}
  - sleep: 2s
  - {fault: power_loss, target: all, loses: all, restart_after: 0ms}
  - wait_for: {leader: stable, timeout: 40s}
  - sleep: 500ms
finish: {timeout: 40s}
time_limit: 120s
