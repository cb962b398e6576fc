# SPDX-License-Identifier: Apache-2.0
# https://github.com/etcd-io/etcd/issues/16596, in Debian's etcd 3.4.23 and 3.5.30.
# bbolt writes the first four pages of a new database in place, and a power loss may keep only some.
# Most outcomes are harmless, so four members try, and the seed matters.
version: 1
name: etcd power loss at the first start
description: A member that loses its power while it creates its database never starts again.
tags: [etcd, known_bug, disk]
seed: 2
cluster: {kind: etcd, nodes: 5}
steps:
  - while_starting:
      - parallel:
          - {fault: power_loss, target: n2, loses: suffix, before: {call: sync, file: db}}
          - {fault: power_loss, target: n3, loses: suffix, before: {call: sync, file: db}}
          - {fault: power_loss, target: n4, loses: suffix, before: {call: sync, file: db}}
          - {fault: power_loss, target: n5, loses: suffix, before: {call: sync, file: db}}
      - {name: n1 becomes ready meanwhile, sleep: 100ms}
