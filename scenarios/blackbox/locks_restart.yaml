# All nodes restart while clients hold locks, and then the leader is cut off.
# A server that forgets its leases grants a lock twice, or never again.
# Fails with the plant: token_goes_back
version: 1
name: blackbox locks restart
description: Leases and tokens survive a restart and a failover.
tags: [blackbox, workload, locks, crash, partition]
include: parts/cluster.yml
cluster: {kind: etcd}  # --kind replaces it
workload: {type: locks, keys: 3, ttl: 1s}
steps:
  - include: parts/served.yml
  - sleep: 500ms
  - {fault: kill, target: all, restart_after: 0ms}
  - include: parts/served.yml
  - {fault: partition, isolate: leader, duration: 1500ms}
  - sleep: 2s
