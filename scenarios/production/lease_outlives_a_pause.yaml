# TiKV issue 964 and etcd issue 6005. A leader that holds a lease is paused, and another leader
# accepts a write. When the old one resumes, a read reaches it before any message does. A lease that
# is counted in ticks has not aged meanwhile.
# Fails with: lease_counted_in_ticks
version: 1
name: lease outlives a pause
description: n1 sees on its clock that the lease is over, and does not answer the read.
tags: [production, reads, pause]
cluster:
  nodes: 3
  reads: lease
  election_timeout: {min: 300ms, max: 400ms}
  node_settings: {n1: {check_quorum: false}}
steps:
  - elect: {node: n1, keep: true}
  - put: {key: x, value: old, at: n1}
  - agree: {nodes: 3}
  - {fault: pause, id: still, target: n1}
  - {fault: hold, dst: n1}
  - elect: n2
  - put: {key: x, value: new, at: n2}
  - heal: still
  - get: {client: bob, key: x, at: n1, retry: false, may_fail: true}
  - expect: {operation: {client: bob, is: failed}}
