# n1 leads, and only n2 gets its last entries. n3 overwrites them. When n1 leads again, only n4 hears
# it. What n1 has learned of n2 in its first term must not complete a quorum.
# Fails with the bug: keeps_match_index
version: 1
name: leads twice
description: A leader begins each of its terms without any match index.
tags: [replication]
points: [conflict.replaced]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 5}
  - {fault: loss, percent: 100, id: only_n2, src: n1, dst: [n3, n4, n5], messages: [append_entries]}
  - start: {target: n1, count: 8, accepted: true, as: tail}
  - {wait_for: {entry: {commands: tail, in: n2}, timeout: 1s}, premise: true}
  - {fault: partition, id: apart, groups: [[n1, n2], [n3, n4, n5]]}
  - heal: only_n2
  - elect: {node: n3, keep: true}
  - put: {key: x, at: n3}
  - heal: apart
  - agree: {nodes: 5}
  - {fault: loss, percent: 100, id: only_n4, src: n1, dst: [n2, n3, n5], messages: [append_entries]}
  - elect: {node: n1, keep: true}
  - put: {client: bob, key: y, at: n1, retry: false, may_fail: true, timeout: 300ms}
  - heal: all
  - get: {key: y}
