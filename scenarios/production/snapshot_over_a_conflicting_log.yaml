# hashicorp/raft issue 697. The deposed leader n1 has an uncommitted tail that reaches beyond the
# snapshot of its successor. The terms differ at the snapshot's last index, so n1 must discard its
# whole log (Figure 13, steps 6 and 7).
# Fails with: conflicting_log_kept, installed_state_not_loaded
version: 1
name: snapshot over a conflicting log
description: n1 installs the snapshot, and none of its old entries takes effect.
tags: [production, snapshot, partition]
needs: [snapshot_threshold, reads]
cluster: {nodes: 3, snapshot_threshold: 5, trailing_entries: 0}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: partition, isolate: n1}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - start: {target: n1, count: 20}
  - elect: {node: n2, keep: true}
  - put: {key: x, value: a, at: n2}
  - put: {key: y, times: 10, at: n2}
  - heal: all
  - get: {key: x, value: a, at: n1}
  - expect: {messages: {type: install_snapshot, at_least: 1}}
