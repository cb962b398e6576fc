# Each node is killed in turn, so every watcher must reconnect and go on after its last event.
# A server that resumes from the wrong revision drops or repeats events.
# Fails with the plant: event_missing_at_reconnection
version: 1
name: blackbox watch reconnect
description: A watcher misses no event across a reconnection.
tags: [blackbox, workload, watch, crash]
include: parts/cluster.yml
cluster: {kind: etcd}  # --kind replaces it
workload: {type: watch, keys: 2}
steps:
  - include: parts/served.yml
  - {fault: kill, target: n1, restart_after: 300ms}
  - sleep: 600ms
  - include: parts/served.yml
  - {fault: kill, target: n2, restart_after: 300ms}
  - sleep: 600ms
  - include: parts/served.yml
  - {fault: kill, target: n3, restart_after: 300ms}
  - sleep: 600ms
  - include: parts/served.yml
