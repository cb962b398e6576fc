# The leader's clock runs at 60% of the others' speed, which max_clock_drift allows. The leader is
# cut off, and its successor accepts a write as early as it can.
# Fails with: lease_ignores_clock_drift
version: 1
name: lease on a slow clock
description: The lease of n1 has ended by then, and n1 does not answer the read.
tags: [reads, clock, partition]
needs: [max_clock_drift]
cluster: {nodes: 3, reads: lease, max_clock_drift: 45, election_timeout: {min: 500ms, max: 600ms}}
steps:
  - elect: {node: n1, keep: true}
  - {fault: clock, target: n1, rate: 0.6}
  - put: {key: x, value: old, at: n1}
  - agree: {nodes: 3}
  - {fault: partition, isolate: n1}
  - elect: n2
  - put: {key: x, value: new, at: n2}
  - get: {client: bob, key: x, at: n1, retry: false, may_fail: true}
  - expect: {operation: {client: bob, is: failed}}
