# Leadership moves from node to node under load. Election timeouts are at least two seconds, but the
# target of a transfer starts its election at once.
# Fails with: transfer_denied_by_stickiness
version: 1
name: transfer
description: Each target leads within a second, long before an election timeout.
tags: [transfer, election]
points: [transfer.timeout_now]
cluster: {nodes: 3, election_timeout: {min: 2s, max: 3s}}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable, timeout: 15s}
  - {name: start of the measurement, fault: delay, id: mark, latency: 1ms}
  - transfer: {to: n1, timeout: 950ms}
  - transfer: {to: n2, timeout: 950ms}
  - transfer: {to: n3, timeout: 950ms}
  - wait_for: {leader: stable, is: n3}
  - transfer: {to: follower, timeout: 950ms}
  - wait_for: {leader: stable, is_not: n3}
  - sleep: 1s
  - repeat: {duration: 10s, steps: [sleep: 100ms], until: {acknowledged: {by: all, since: mark, at_least: 60}}}
  - expect: {acknowledged: {by: all, since: mark, at_least: 60}}
