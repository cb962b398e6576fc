# The leader sleeps for longer than a lease lasts. When it wakes up, each lease that it knows is overdue.
# It must not revoke those that its successor has renewed. etcd 3.4.23 sometimes does:
# see servers/etcd/lease_after_stalled_disk.yaml.
# Fails with the plant: outdated_token
version: 1
name: blackbox locks paused leader
description: No lease ends early, and no outdated token is accepted.
tags: [blackbox, workload, locks, pause]
include: parts/cluster.yml
cluster: {kind: etcd}  # --kind replaces it
workload: {type: locks, keys: 3, ttl: 1s}
steps:
  - include: parts/served.yml
  - sleep: 500ms
  - {fault: pause, target: leader, duration: 1500ms}
  - sleep: 3s
