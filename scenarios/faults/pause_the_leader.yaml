# The leader is paused, as in a long garbage collection, and the others elect a new
# one. When it resumes it still believes that it leads. It must learn of the new term before it
# serves anything.
# Fails with: read_not_confirmed
version: 1
name: pause the leader
description: A leader that resumes after a pause acknowledges nothing in its old term.
tags: [faults, pause]
points: [read.deposed_leader]
cluster: {nodes: 5, check_quorum: false}
workload: {clients: 6, rate: 200, keys: 5, mix: {read: 50, append: 40, cas: 10}}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: CheckQuorum would end its term, fault: freeze_timers, target: first, if_supported: true}
  - {name: the leader is paused, fault: pause, id: still, target: first}
  - {name: it will hear clients before it hears nodes, fault: hold, id: news, dst: first}
  - wait_for: {leader: one, is_not: first, as: second}
  - agree: {nodes: 4}
  - put: {key: x, at: second}
  - heal: still
  - get: {key: x, at: first, retry: false, may_fail: true, timeout: 300ms}
  - heal: all
  - wait_for: {leader: stable}
  - {name: two followers are paused, fault: pause, id: both, target: [n1, n2]}
  - {name: the other three commit, agree: {nodes: 3}}
  - {name: a paused node is killed, fault: kill, target: n1, restart_after: 100ms}
  - sleep: 1s
  - heal: both
  - wait_for: {leader: stable}
  - agree: {nodes: 5}
