# SPDX-License-Identifier: Apache-2.0
# https://github.com/etcd-io/etcd/issues/15271, in Debian 12's etcd 3.4.23.
# Restarted members have no log before their last snapshot, so the lagging one needs a snapshot.
version: 1
name: etcd watch across a snapshot
description: A watch that stays open while its member installs a snapshot repeats old events.
tags: [etcd, known_bug, watch, snapshots]
cluster: {kind: etcd, nodes: 3, snapshot_threshold: 10}
workload: {type: watch, clients: 16, keys: 1, rate: 100}
steps:
  - sleep: 500ms
  - {mark: behind, nodes: follower}
  - {fault: partition, isolate: behind}
  - sleep: 500ms
  - {fault: kill, target: {of: all, except: behind}, restart_after: 0ms}
  - sleep: 1s
  - heal: all
  - sleep: 1s
