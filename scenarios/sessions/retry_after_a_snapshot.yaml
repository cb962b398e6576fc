# Bob's append is committed without an answer. The nodes compact their logs and restart before he
# asks again, so only their snapshots know his session.
# Fails with: sessions_not_restored, snapshot_never_synced
version: 1
name: retry after a snapshot
description: The append takes effect once.
tags: [sessions, snapshot, crash]
needs: [snapshot_threshold, noop_on_election]
points: [snapshot.restart]
cluster: {nodes: 3, snapshot_threshold: 5, trailing_entries: 0}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3, log_index: 2}
  - {fault: loss, percent: 100, dst: n1}
  - append: {client: bob, key: x, value: b, at: n1, wait: false}
  - {wait_for: {entry: {log_index: 3, in: all}}, premise: true}
  - {fault: kill, target: n1}
  - heal: all
  - put: {key: y, times: 10, at: [n2, n3]}
  - {fault: kill, target: [n2, n3]}
  - restart: [n2, n3]
  - resend: {client: bob, at: [n2, n3]}
  - wait_for: {operation: {client: bob, is: ok}}
  - get: {key: x, value: b, at: [n2, n3]}
