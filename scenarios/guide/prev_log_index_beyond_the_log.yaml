# The followers miss Bob's entry, and then get heartbeats whose prevLogIndex lies beyond their logs.
# That is a mismatch like any other (Students' Guide, on RPC handlers).
# Fails with: short_log_answers_success
version: 1
name: prev log index beyond the log
description: The followers reject the heartbeats, so Bob gets no answer for a write that a crash then removes.
tags: [guide, replication]
points: [check.beyond_log]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: loss, percent: 100, src: n1, messages: [append_entries], entries: some}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 200ms
  - expect: {operation: {client: bob, is: open}}
  - {fault: kill, target: n1}
  - heal: all
  - {get: {key: x, value: ""}, premise: true}
  - {name: the next leader begins beyond the log of n1, agree: {nodes: 2, times: 3}}
  - {fault: kill, target: [n2, n3]}
  - restart: all
  - agree: {nodes: 3}
