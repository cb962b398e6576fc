# SPDX-License-Identifier: Apache-2.0
# https://github.com/etcd-io/etcd/issues/15271, in Debian 12's etcd 3.4.23.
# Restarted members have no log before their last snapshot, so the lagging one needs a snapshot.
# Their machines go down too, or their kernels would still deliver the entries after the partition.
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
  - {fault: kill, target: {of: all, except: behind}, machine: down, restart_after: 0ms}
  - sleep: 1s
  - heal: all
  - wait_for: {message: {messages: [install_snapshot]}}
  - sleep: 1s
