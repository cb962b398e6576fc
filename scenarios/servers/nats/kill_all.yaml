# SPDX-License-Identifier: Apache-2.0
# The control for power_loss.yaml: after a kill, the page cache still has the unsynced writes.
version: 1
name: nats kill all
description: Acknowledged writes survive a kill of all nodes.
tags: [nats, crash]
scaled_by: 1
cluster: {kind: nats, nodes: 3}
steps:
  - wait_for: {leader: stable, timeout: 30s}
  - put: {key: x, value: "1"}
  - {fault: kill, target: all, restart_after: 0ms}
  - get: {key: x, timeout: 40s}
finish: {timeout: 40s}
