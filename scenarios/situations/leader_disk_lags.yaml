# The leader needs its own copy for a quorum, and its sync is slow. Then it loses power, and the
# follower with the other copy stays down.
# Fails with the bug: counts_unsynced
version: 1
name: leader disk lags
description: A leader does not count its own copy before its sync has ended.
tags: [disk, replication]
points: [sync.before_ack]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - wait_for: {leader: stable, as: old}
  - {fault: partition, isolate: old+2, may_not_match: true}
  - {fault: slow_disk, target: old, calls: sync, latency: 1s}
  - put: {client: bob, key: x, at: old, retry: false, may_fail: true, timeout: 100ms}
  - sleep: 60ms
  - {fault: power_loss, target: old, loses: all, may_not_match: true}
  - {fault: kill, target: old+1}
  - heal: all
  - restart: old
  - get: {key: x}
