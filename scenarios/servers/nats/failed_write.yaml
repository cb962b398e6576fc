# SPDX-License-Identifier: Apache-2.0
# The leader logs "failed to store a msg", skips that committed message, and goes on. So it numbers
# all later messages differently from its followers.
version: 1
name: nats failed write
description: After one failed write of the leader, watchers get different values for one revision.
tags: [nats, known_bug, workload, watch, disk]
cluster: {kind: nats, nodes: 3}
# NATS chooses the replica that serves a watcher. Few watchers may all miss the one that differs.
workload: {type: watch, clients: 48, rate: 400, keys: 2}
steps:
  - sleep: 100ms
  - {fault: disk_error, target: leader, calls: write, file: "jetstream/*/streams/*/msgs/*.blk", nth: 1, duration: 200ms}
  - sleep: 600ms
