# An AppendEntries is late, so the leader sends its entry again, and then another one. When the first
# copy arrives, it conflicts with nothing, and the follower must keep the entries after it (Students'
# Guide, on truncation). A server that sends all appends on one connection never has this situation.
# Fails with: truncation_without_conflict
version: 1
name: late duplicate of an append
description: n2 keeps the only copy of a write although an older AppendEntries ends before it.
tags: [guide, replication]
points: [conflict.late_append]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: hold, id: late, dst: n2, messages: [append_entries], entries: some, next: 1}
  - start: {target: n1, accepted: true, as: first}
  - name: another append overtakes the late one
    wait_for: {entry: {commands: first, in: n2}, timeout: 1200ms}
    premise: true
    skip_if_unmet: true
  - {fault: partition, isolate: n3}
  - {fault: hold, id: ack, src: n2, messages: [append_entries_reply], entries: some}
  - put: {client: bob, key: x, value: a, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {affected: {by: ack, at_least: 1}}, premise: true}
  - {name: n2 will not learn of the commit, fault: hold, src: n1, messages: [heartbeat], may_not_match: true}
  - heal: ack
  - {wait_for: {operation: {client: bob, is: ok}}, premise: true}
  - parallel:
      - {name: the first copy arrives, heal: late}
      - {wait_for: {message: {src: n2, messages: [append_entries_reply], entries: some}, timeout: 20ms}, premise: true, skip_if_unmet: true}
  - {fault: kill, target: n1}
  - heal: all
  - get: {key: x, value: a}
