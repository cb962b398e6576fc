# One follower misses entries. The other one restarts, and the leader is cut off. Of the two that
# remain, only the restarted one can have these entries.
# Fails with: log_not_persisted
version: 1
name: blackbox only copy restarts
description: A follower has on its disk what it has acknowledged.
tags: [blackbox, crash]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - {mark: old, nodes: leader}
  - {fault: partition, id: behind, isolate: old+1}
  - sleep: 400ms
  - {fault: partition, isolate: old, duration: 1500ms}
  - {fault: kill, target: old+2, restart_after: 0ms}
  - heal: behind
  - sleep: 1800ms
