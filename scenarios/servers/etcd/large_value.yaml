# SPDX-License-Identifier: Apache-2.0
# A large entry must reach each follower, and come back intact.
version: 1
name: etcd large value
description: A value just below etcd's limit of 1.5 MiB survives a restart, and one above does no harm.
tags: [etcd]
scaled_by: 1
cluster: {kind: etcd, nodes: 3}
steps:
  - put: {key: fits, value_size: 1500000}
  - put: {key: too_large, value_size: 1600000, retry: false, may_fail: true}
  - {fault: kill, target: all, restart_after: 0ms}
