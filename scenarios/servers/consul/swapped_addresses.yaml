# SPDX-License-Identifier: Apache-2.0
# With `address: same`, it passes.
version: 1
name: consul swapped addresses
description: The servers swap addresses. Leaders then remove healthy voters, and one crash stops the cluster.
tags: [consul, known_bug]
seed: 1
scaled_by: 1
cluster: {kind: consul, nodes: 3, election_timeout: {min: 1s, max: 2s}}
steps:
  - put: {key: x, timeout: 30s}
  - {fault: kill, target: all, address: swapped, restart_after: 0ms}
  - sleep: 15s
  - {fault: kill, target: leader}
  - put: {key: x, timeout: 90s}
