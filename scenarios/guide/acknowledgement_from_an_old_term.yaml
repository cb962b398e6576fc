# n2 acknowledges index 3 in term 1, but the reply is late. n5 replaces that entry in term 2. In
# term 3 n1 leads again and has Bob's write at index 3, which reaches only n3. Then the old reply
# arrives.
# Fails with: stale_append_replies_believed
version: 1
name: acknowledgement from an old term
description: n1 does not count the old reply as a third copy, so Bob gets no answer for a write that is then lost.
tags: [guide, replication]
needs: [reordering]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 5}
  - {fault: loss, percent: 100, id: only_n2, src: n1, dst: [n3, n4, n5], messages: [append_entries]}
  - {fault: hold, id: late, src: n2, dst: n1, messages: [append_entries_reply], entries: some}
  - start: {target: n1, count: 2}
  - {wait_for: {entry: {log_index: 3, in: n2}}, premise: true}
  - elect: {node: n5, keep: true}
  - {agree: {nodes: 5, log_index: 2}, premise: true}
  - heal: only_n2
  - elect: {node: n1, keep: true}
  - {fault: loss, percent: 100, src: n1, dst: [n2, n4, n5], messages: [append_entries]}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {entry: {log_index: 3, in: n3}}, premise: true}
  - {name: the reply of term 1 arrives, heal: late}
  - sleep: 100ms
  - expect: {operation: {client: bob, is: open}}
  - {fault: kill, target: [n1, n3]}
  - heal: all
  - get: {key: x, value: "", at: [n2, n4, n5]}
