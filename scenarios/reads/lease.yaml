# Every message takes 50 ms, so a read that a quorum must confirm takes 100 ms. A leader with a
# valid lease answers at once. Then the leader is isolated, and its lease expires.
# Fails with: lease_never_expires
version: 1
name: lease
description: Clients get ten times as many reads as round trips would allow, and none after the lease expired.
tags: [reads, partition]
needs: [reads]
cluster: {nodes: 3, reads: lease, max_clock_drift: 10, election_timeout: {min: 500ms, max: 1s}, heartbeat_interval: 50ms}
workload: {clients: 4, rate: 400, mix: {read: 95, append: 5}}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: all clients find the leader, sleep: 1s}
  - {name: the nodes are far apart, fault: delay, id: far, latency: 50ms}
  - sleep: 2s
  - {name: with round trips it would be 80 in 2 s, expect: {acknowledged: {by: first, since: far, at_least: 300}}}
  - {name: the leader is isolated, fault: partition, id: cut, isolate: first}
  - sleep: 650ms
  - get: {client: reader, key: x, at: first, retry: false, may_fail: true}
  - expect: {operation: {client: reader, is: failed}}
  - {name: the lease lasts less than 500 ms, expect: {acknowledged: {by: cut, since: cut, after: 600ms, at_most: 0}}}
  - wait_for: {leader: one, is_not: first}
