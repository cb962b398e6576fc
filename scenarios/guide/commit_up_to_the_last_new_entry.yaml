# The minimum in step 5 of AppendEntries is necessary (Students' Guide, on RPC handlers). n1 has
# Bob's entry at index 2, where the others have committed another. It gets a heartbeat with
# prevLogIndex 1, which matches, and leaderCommit 2.
# Fails with: commit_bounded_by_own_log
version: 1
name: commit up to the last new entry
description: n1 commits index 2 only after it has replaced Bob's entry.
tags: [guide, replication]
points: [follower.unchecked_tail]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: loss, percent: 100, dst: n1, messages: [append_entries], entries: some}
  - {name: its entries are lost, fault: loss, percent: 100, id: unsent, src: n1, messages: [append_entries], entries: some}
  - put: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 100ms
  - {fault: partition, id: cut, isolate: n1}
  - heal: unsent
  - elect: {node: n2, keep: true}
  - agree: {nodes: 2}
  - heal: cut
  - name: a heartbeat without entries reaches n1
    wait_for: {message: {src: n1, messages: [heartbeat_reply, append_entries_reply]}, timeout: 1s}
    premise: true
    skip_if_unmet: true
  - sleep: 300ms
  - {get: {key: x, value: "", at: n2}, premise: true}
  - heal: all
  - agree: {nodes: 3}
  - {name: n1 shows its store, elect: {node: n1, may_fail: true}}
  - get: {key: x}
