# The leader's clock is 10% slow and a follower's 10% fast, so one sends heartbeats late and the
# other times out early. Safety does not depend on clocks, and lease reads stay correct because the
# rates differ by less than max_clock_drift.
# Fails with: lease_never_expires
version: 1
name: clock skew
description: Wrong clock rates and clock jumps cause elections at most, never a wrong answer.
tags: [faults, clock, reads]
points: [timeout.follower]
other_sizes: [5]
cluster: {nodes: 3, reads: lease, max_clock_drift: 20, election_timeout: {min: 300ms, max: 600ms}, heartbeat_interval: 50ms}
workload: {clients: 6, rate: 100, keys: 4, mix: {read: 60, append: 40}}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: the leader's clock is slow, fault: clock, id: late, target: first, rate: 0.9}
  - {name: a follower's clock is fast, fault: clock, id: early, target: first+1, rate: 1.1}
  - sleep: 1s
  - {name: the leader with the slow clock is isolated, fault: partition, id: cut, isolate: first, duration: 2s}
  - wait_for: {leader: one, is_not: first, as: second}
  - put: {key: x, at: second}
  - {name: its lease must be over by now, get: {key: x, at: first, retry: false, may_fail: true}}
  - sleep: 2s
  - heal: late
  - {name: wall clocks jump back, fault: clock, id: back, target: n1, jump: -1h}
  - {name: and forward, fault: clock, id: forth, target: n2, jump: 1h, duration: 500ms}
  - sleep: 1s
  - {name: a node restarts with a wrong clock, fault: kill, target: n1, restart_after: 100ms}
  - wait_for: {leader: stable, may_fail: true}
  - heal: all
