# As read_at_a_new_leader, but n3 lags. If each heartbeat carries the no-op, only a follower that
# rejects it can confirm the leader before it has committed anything.
# Fails with: read_before_first_commit
version: 1
name: read with a lagging follower
description: n2 serves no read until it has committed an entry of its term, although n3 answers it.
tags: [production, reads]
needs: [noop_on_election]
points: [read.new_leader]
cluster: {nodes: 3}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: partition, id: behind, isolate: n3}
  - {fault: hold, id: replies, dst: n1, messages: [append_entries_reply], entries: some}
  - put: {client: ann, key: x, value: a, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {entry: {client: ann, in: n2}}, premise: true}
  - {name: no message will announce the commit, fault: loss, percent: 100, src: n1, may_not_match: true}
  - heal: replies
  - {wait_for: {operation: {client: ann, is: ok}}, premise: true}
  - {fault: kill, target: n1}
  - heal: behind
  - {fault: loss, percent: 100, id: no_entries, messages: [append_entries], entries: some, may_not_match: true}
  - elect: {node: n2, keep: true}
  - get: {client: bob, key: x, at: n2, retry: false, may_fail: true, wait: false}
  - sleep: 50ms
  - heal: no_entries
  - sleep: 500ms
  - get: {key: x, value: a, at: n2}
