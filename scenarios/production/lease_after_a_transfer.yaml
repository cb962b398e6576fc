# TiKV issue 1593. n1 hands its leadership to n2, which wins at once, long before the lease of n1
# would end. n1 hears nothing of the new term.
# Fails with: lease_survives_transfer
version: 1
name: lease after a transfer
description: n1 gave up its lease when it sent TimeoutNow, and does not answer the read.
tags: [production, reads, transfer]
cluster: {nodes: 3, reads: lease, election_timeout: {min: 500ms, max: 700ms}}
steps:
  - elect: n1
  - put: {key: x, value: old, at: n1}
  - agree: {nodes: 3}
  - {fault: loss, percent: 100, dst: n1, term: 2}
  - transfer: n2
  - put: {key: x, value: new, at: n2}
  - get: {client: bob, key: x, at: n1, retry: false, may_fail: true}
  - expect: {operation: {client: bob, is: failed}}
