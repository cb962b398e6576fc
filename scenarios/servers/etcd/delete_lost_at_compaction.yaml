# SPDX-License-Identifier: Apache-2.0
# https://github.com/etcd-io/etcd/issues/18089, in Debian 12's etcd 3.4.23. It needs no fault.
# A compaction at the revision of a delete removes that delete, although the revision stays available.
version: 1
name: etcd delete lost at compaction
description: A watch that starts at the compacted revision misses the delete of that revision.
tags: [etcd, known_bug, watch, maintenance]
cluster: {kind: etcd, nodes: 3}
workload: {type: watch, clients: 8, keys: 1, rate: 100, deletes: 50, jumps: 50}
steps:
  - repeat: {times: 12, steps: [{sleep: 200ms}, {run: compact}]}
