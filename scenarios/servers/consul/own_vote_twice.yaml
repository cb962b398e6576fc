# SPDX-License-Identifier: Apache-2.0
# A vote request does not name its receiver, and a voter grants a repeated one.
version: 1
name: consul own vote twice
description: A candidate has the old address of a peer. It asks itself in the peer's place, and wins alone.
tags: [consul, known_bug]
seed: 1
scaled_by: 1
cluster: {kind: consul, nodes: 3, election_timeout: {min: 1050ms, max: 2100ms}}
finish: {converge: false}
steps:
  - wait_for: {leader: one, timeout: 30s}
  - {fault: kill, target: n1, address: new, restart_after: 0ms}
  - sleep: 14s
  - {fault: kill, target: [n2, n3], address: swapped, restart_after: 0ms}
  - sleep: 14s
