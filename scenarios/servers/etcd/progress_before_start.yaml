# SPDX-License-Identifier: Apache-2.0
# https://github.com/etcd-io/etcd/issues/20221, in Debian's etcd 3.4.23 and 3.5.16.
# 3.4.23 also shows the bug of early_progress.yaml here.
version: 1
name: etcd progress before the start
description: A watch on a future revision gets a progress notification from before its start.
tags: [etcd, known_bug, watch]
cluster: {kind: etcd, nodes: 3}
workload: {type: watch, clients: 12, keys: 1, rate: 100, jumps: 50, progress_requests: 80}
steps:
  - sleep: 1500ms
