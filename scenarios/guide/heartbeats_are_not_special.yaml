# A heartbeat must pass the check of prevLogIndex and prevLogTerm (Students' Guide, on heartbeats).
# n1 has Bob's entry at index 2, where the others have committed another. It returns and receives
# nothing but heartbeats.
# Fails with: heartbeat_skips_log_check
version: 1
name: heartbeats are not special
description: n1 rejects the heartbeats and does not commit Bob's entry.
tags: [guide, replication]
points: [check.heartbeat]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {name: its entries are lost, fault: loss, percent: 100, id: unsent, src: n1, messages: [append_entries], entries: some}
  - put: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 100ms
  - {fault: partition, id: cut, isolate: n1}
  - heal: unsent
  - elect: {node: n2, keep: true}
  - agree: {nodes: 2}
  - {name: the heartbeats of n3 have prevLogIndex 2, elect: {node: n3, keep: true}}
  - {fault: loss, percent: 100, dst: n1, messages: [append_entries], entries: some}
  - heal: cut
  - name: a heartbeat without entries reaches n1
    wait_for: {message: {src: n1, messages: [heartbeat_reply, append_entries_reply]}, timeout: 1s}
    premise: true
    skip_if_unmet: true
  - sleep: 300ms
  - {get: {key: x, value: "", at: n3}, premise: true}
