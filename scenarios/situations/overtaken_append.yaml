# An append is stuck until its sender has given up on that connection, and has sent more entries on
# another. When it arrives, it conflicts with nothing. n2 then campaigns, and so shows its log.
# Fails with the bug: late_append_truncates
version: 1
name: overtaken append
description: A follower keeps the entries that follow a late append.
tags: [replication]
points: [conflict.late_append]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: hold, id: late, dst: n2, messages: [append_entries], entries: some, next: 1}
  - start: {target: n1, accepted: true, as: first}
  - name: another append overtakes the late one
    wait_for: {entry: {commands: first, in: n2}, timeout: 1500ms}
    premise: true
    skip_if_unmet: true
  - {name: n3 will vote for n2 whatever that has lost, fault: partition, id: behind, isolate: n3}
  - {fault: hold, id: ack, src: n2, messages: [append_entries_reply], entries: some}
  - put: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {affected: {by: ack, at_least: 1}}, premise: true}
  - {name: n2 will not learn of the commit, fault: hold, src: n1, messages: [heartbeat], may_not_match: true}
  - heal: ack
  - {wait_for: {operation: {client: bob, is: ok}}, premise: true}
  - heal: late
  - sleep: 20ms
  - {fault: partition, isolate: n1}
  - heal: behind
  - elect: n2
  - get: {key: x, at: n2}
