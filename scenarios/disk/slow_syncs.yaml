# The followers need 200 ms for a sync, and the power fails meanwhile. They must not have
# acknowledged the entries that they lose.
# Fails with: reply_before_sync
version: 1
name: slow syncs
description: A follower acknowledges an entry only after its sync.
tags: [disk]
points: [restart.log]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100, keys: 4}
steps:
  - agree: {nodes: 3}
  - {fault: slow_disk, id: slow, target: followers, calls: sync, latency: 200ms, jitter: 20ms}
  - sleep: 300ms
  - {fault: power_loss, target: all, loses: all}
  - heal: slow
  - restart: all
  - agree: {nodes: 3}
