# etcd issue 20418. The leader is paused while replies to its heartbeats are under way. Another
# leader accepts a write. When the old one resumes, it gets a read, and then the old replies. They
# prove only that it led before the pause.
# Fails with: read_confirmed_by_earlier_round
version: 1
name: stale read after a pause
description: n1 does not answer with the old value.
tags: [production, reads, pause]
points: [read.deposed_leader]
cluster: {nodes: 3, node_settings: {n1: {check_quorum: false}}}
steps:
  - elect: {node: n1, keep: true}
  - put: {key: x, value: old, at: n1}
  - agree: {nodes: 3}
  - {name: the replies may echo the round of this read, get: {key: x, at: n1}}
  - {fault: hold, id: under_way, dst: n1}
  - {wait_for: {affected: {by: under_way, at_least: 4}}, premise: true}
  - {fault: pause, id: still, target: n1}
  - elect: n2
  - put: {key: x, value: new, at: n2}
  - heal: still
  - get: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 50ms
  - {name: the old replies arrive first, heal: under_way}
  - wait_for: {role: follower, of: n1, timeout: 10s}
