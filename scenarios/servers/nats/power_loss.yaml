# SPDX-License-Identifier: Apache-2.0
# Documented behaviour: NATS acknowledges a write before it syncs it.
version: 1
name: nats power loss
description: A power loss on all nodes takes acknowledged writes with it.
tags: [nats, known_bug, crash, disk]
scaled_by: 1
cluster: {kind: nats, nodes: 3}
steps:
  - wait_for: {leader: stable, timeout: 30s}
  - put: {key: x, value: "1"}
  - {fault: power_loss, target: all, loses: all, restart_after: 0ms}
  - get: {key: x, timeout: 40s}
finish: {timeout: 40s}
