# SPDX-License-Identifier: Apache-2.0
# The first entry of the founding node's log names it as the only voter. dqlite's auto-recovery
# sets a damaged segment aside. With only that entry left, the node leads an empty database.
version: 1
name: dqlite damaged segment
description: The founding node starts from a damaged log, and leads a cluster of its own.
tags: [dqlite, known_bug, disk]
scaled_by: 1
cluster: {kind: dqlite, nodes: 3}
steps:
  - put: {key: x, timeout: 20s}
  - {name: a restart closes the open segment, fault: kill, target: n1, restart_after: 0ms}
  - sleep: 15s
  - {fault: partition, isolate: n1}
  - {fault: corrupt_file, target: n1, file: "*/0000000000000002-*", damage: zero_block, restart_after: 0ms}
  - sleep: 1s
  - get: {key: x, at: n1, timeout: 5s, may_fail: true}
finish: {timeout: 40s}
time_limit: 240s
