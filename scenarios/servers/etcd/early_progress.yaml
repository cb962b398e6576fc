# SPDX-License-Identifier: Apache-2.0
# https://github.com/etcd-io/etcd/issues/15220, in Debian 12's etcd 3.4.23. It needs no fault.
# A member answers a progress request with its current revision, even while the watch is catching up.
version: 1
name: etcd early progress
description: A progress notification overtakes events that it covers.
tags: [etcd, known_bug, watch]
cluster: {kind: etcd, nodes: 3}
workload: {type: watch, clients: 8, keys: 1, rate: 100, jumps: 30, progress_requests: 50}
steps:
  - sleep: 1s
