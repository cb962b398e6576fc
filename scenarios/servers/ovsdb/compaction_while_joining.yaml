# SPDX-License-Identifier: Apache-2.0
# A server has no schema until it has joined, and `ovsdb-server/compact` does not expect that.
version: 1
name: ovsdb compaction while joining
description: A server that is asked to compact its database before it has joined crashes.
tags: [ovsdb, known_bug]
cluster: {kind: "ovsdb:COMPACT_SECONDS=2", nodes: 3}
steps:
  - while_starting:
      - {fault: kill, target: n1}
      - sleep: 2s
      - restart: n1
