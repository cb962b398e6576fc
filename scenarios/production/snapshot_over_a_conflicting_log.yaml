# hashicorp/raft issue 697. The deposed leader n1 has an uncommitted tail that reaches beyond the
# snapshot of its successor. The terms differ at the snapshot's last index, so n1 must discard its
# whole log (Figure 13, steps 6 and 7).
# Fails with: conflicting_log_kept, installed_state_not_loaded
version: 1
name: snapshot over a conflicting log
description: n1 installs the snapshot, and discards its old entries.
tags: [production, snapshot, partition]
needs: [snapshot_threshold, frequent_snapshots]
points: [snapshot.over_conflict]
cluster: {nodes: 3, snapshot_threshold: 5, trailing_entries: 0}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {name: its entries are lost, fault: loss, percent: 100, id: unsent, src: n1, messages: [append_entries], entries: some}
  - put: {client: bob, key: z, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - start: {target: n1, count: 25}
  - sleep: 100ms
  - {fault: partition, isolate: n1}
  - heal: unsent
  - elect: {node: n2, keep: true}
  - put: {key: x, value: a, at: n2}
  - put: {key: y, times: 15, at: n2}
  - {name: a server may compact only now and then, sleep: 300ms}
  - {name: or keep old entries in memory, fault: kill, target: [n2, n3]}
  - restart: [n2, n3]
  - elect: n2
  - heal: all
  - agree: {nodes: 3}
  - get: {key: x, value: a, at: n1, timeout: 1s, may_fail: true}
  - get: {key: z, at: n1, timeout: 1s, may_fail: true}
  - {expect: {messages: {type: install_snapshot, at_least: 1}}, premise: true}
