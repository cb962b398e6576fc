# SPDX-License-Identifier: Apache-2.0
# A leader answers `sync` without asking a quorum. ZooKeeper documents that under "Consistency
# Guarantees" in its Internals, so the run passes and counts the stale reads. It fails with
# `promises: all`. With `--kind zookeeper:READS=linearizable` no read is stale.
version: 1
name: zookeeper stale read after sync
description: A deposed leader wakes up, and answers a read after `sync` with an overwritten value.
tags: [zookeeper, pause, reads]
scaled_by: 1
cluster: {kind: zookeeper, nodes: 3}
steps:
  # The old leader steps down within a tick after it wakes, so one try may miss.
  - repeat:
      times: 2
      steps:
        - wait_for: {leader: stable, as: old, timeout: 60s}
        - put: {key: x, at: old, timeout: 20s}
        - get: {key: x, at: old, timeout: 20s}
        - {fault: pause, id: asleep, target: old}
        - {fault: partition, id: alone, isolate: old, may_not_match: true}
        - wait_for: {leader: one, is_not: old, as: new, timeout: 30s}
        - put: {key: x, at: new, timeout: 20s}
        - get: {client: late, key: x, at: old, wait: false, retry: false, may_fail: true}
        - sleep: 50ms
        - heal: asleep
        - sleep: 500ms
        - heal: alone
finish: {timeout: 40s}
time_limit: 180s
