# SPDX-License-Identifier: Apache-2.0
# ZooKeeper 3.8.0 syncs its log, but not the first snapshot, and refuses a log without a snapshot.
version: 1
name: zookeeper power loss before snapshot sync
description: A new server that loses power after its first write never starts again.
tags: [zookeeper, known_bug, disk]
scaled_by: 1
cluster: {kind: zookeeper, nodes: 3}
steps:
  - while_starting:
      - {fault: power_loss, target: n3, loses: all, after: {call: sync, file: "version-2/log.*"}}
