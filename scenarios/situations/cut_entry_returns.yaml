# Bob's entry reaches only n2. n3 wins, and replaces it on n1. Then n2 wins, and commits it after
# all, as in Figure 8. Bob waits all the while.
# Fails with the bug: refuses_cut_writes, on the library
version: 1
name: cut entry returns
description: n1 does not refuse a write because it has dropped its own copy.
tags: [replication, sessions]
points: [conflict.replaced]
cluster: {nodes: 5}
steps:
  - elect: n1
  - agree: {nodes: 5}
  - {name: the leader has its answers, sleep: 10ms}
  - {fault: loss, percent: 100, src: n1, dst: [n3, n4, n5], messages: [append_entries]}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true, timeout: 30s}
  - {wait_for: {entry: {client: bob, in: n2}}, premise: true}
  - {fault: loss, percent: 100, src: n3, dst: [n2, n4, n5], messages: [append_entries]}
  - elect: {node: n3, keep: true}
  - put: {client: cay, key: y, at: n3, wait: false, retry: false, may_fail: true}
  - {wait_for: {entry: {client: cay, in: n1}}, premise: true}
  - {fault: kill, target: n3}
  - elect: n2
  - put: {key: y, at: n2}
  - heal: all
  - get: {key: x}
