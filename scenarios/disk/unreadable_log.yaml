# A node cannot read its log when it starts. It must not take that for an empty disk.
# Fails with: unreadable_log_is_empty
version: 1
name: unreadable log
description: A node that cannot read its log stops, and recovers all of it later.
tags: [disk]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {mark: old, nodes: leader}
  - {name: a quorum needs the other follower, fault: partition, id: behind, isolate: old+2}
  - put: {key: x, value: kept}
  - {fault: partition, id: away, isolate: old}
  - {fault: disk_error, id: failing, target: old+1, calls: read}
  - {fault: kill, target: failing}
  - restart: failing
  - heal: {nodes: [failing, behind]}
  - restart: all
  - get: {key: x, value: kept}
  - heal: away
  - agree: {nodes: 3}
