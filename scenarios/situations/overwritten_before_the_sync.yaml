# n3 gets an entry of the deposed leader n1, and the entry of n2 that replaces it, a millisecond
# apart. A node that syncs in the background has not stored the first one by then.
# Fails with the bug: truncation_asserts, in only_a_snapshot
version: 1
name: overwritten before the sync
description: n3 keeps the entry of n2, also after a power loss.
tags: [replication, disk, combination]
points: [conflict.replaced]
cluster: {nodes: 5}
parts:
  has:
    a_log: {}
    only_a_snapshot:
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      steps:
        - put: {key: filler, near_snapshot: true}
        - put: {key: filler, times: 2}
steps:
  - elect: n1
  - put: {key: x, value: old}
  - $has
  - agree: {nodes: 5}
  - {fault: freeze_timers, target: n3}
  - {fault: hold, id: old, src: n1, dst: n3, messages: [append_entries], entries: some}
  - {fault: partition, links: [[n1, n2], [n1, n4], [n1, n5]]}
  - put: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - {fault: loss, percent: 100, dst: n3, messages: [pre_vote, request_vote], may_not_match: true}
  - {fault: hold, id: new, src: n2, dst: n3, messages: [append_entries]}
  - elect: n2
  - {wait_for: {affected: {by: new, at_least: 1}}, premise: true}
  - heal: old
  - sleep: 1ms
  - heal: all
  - agree: {nodes: 5}
  - {fault: power_loss, target: n3, loses: all}
  - restart: n3
  - agree: {nodes: 5}
  - elect: n3
  - get: {key: x}
