# etcd issue 7331. n1 acknowledges a write and crashes before its followers learn of the commit. n2
# wins, and a quorum answers its heartbeats, but its no-op is lost. Its commit index is still before
# the write.
# Fails with: read_before_first_commit
version: 1
name: read at a new leader
description: n2 serves no read until it has committed an entry of its term.
tags: [production, reads]
needs: [noop_on_election]
points: [read.new_leader]
cluster: {nodes: 3}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: hold, id: replies, dst: n1, messages: [append_entries_reply], entries: some}
  - put: {client: ann, key: x, value: a, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {entry: {client: ann, in: all}}, premise: true}
  - {name: no message will announce the commit, fault: loss, percent: 100, src: n1, may_not_match: true}
  - heal: replies
  - {wait_for: {operation: {client: ann, is: ok}}, premise: true}
  - {fault: kill, target: n1}
  - {fault: loss, percent: 100, id: no_entries, messages: [append_entries], entries: some, may_not_match: true}
  - elect: {node: n2, keep: true}
  - get: {client: bob, key: x, at: n2, retry: false, may_fail: true, timeout: 500ms}
  - heal: no_entries
  - get: {key: x, value: a, at: n2}
