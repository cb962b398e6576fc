# A follower truncates its log only if an entry conflicts (Students' Guide, on truncation). n2
# acknowledges a write and then receives a heartbeat that was sent before it. When n1 crashes, n2
# has the only copy.
# Fails with: truncation_without_conflict
version: 1
name: truncate only on conflict
description: n2 keeps the entry that it has acknowledged.
tags: [guide, replication]
needs: [reordering]
points: [conflict.late_append]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: partition, isolate: n3}
  - {fault: hold, id: late, dst: n2, messages: [heartbeat]}
  - {wait_for: {affected: {by: late, at_least: 1}}, premise: true}
  - put: {key: x, value: a, at: n1}
  - {fault: freeze_timers, target: n1}
  - {name: the old heartbeat arrives, release: late, order: [1]}
  - sleep: 100ms
  - {fault: kill, target: n1}
  - heal: all
  - get: {key: x, value: a}
