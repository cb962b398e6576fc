# The leader is isolated from the other nodes, but its clients still reach it and keep asking. No
# quorum confirms that it still leads, so it must not answer: the others may have changed the value.
# Fails with: read_not_confirmed
version: 1
name: partitioned leader serves no stale read
description: The isolated leader acknowledges nothing, not even reads. The others continue to serve.
tags: [reads, partition]
points: [read.deposed_leader]
other_sizes: [3]
cluster: {nodes: 5, check_quorum: false}
workload: {clients: 8, rate: 100, keys: 3, mix: {read: 60, append: 30, cas: 10}}
steps:
  - wait_for: {leader: stable}
  - {name: the leader is isolated, fault: partition, id: cut, isolate: leader}
  - {name: CheckQuorum would end its term, fault: freeze_timers, target: cut, duration: 1500ms, if_supported: true}
  - wait_for: {leader: one, is_not: cut, as: second}
  - put: {key: x, value: new, at: second}
  - {name: it still believes that it leads, expect: {role: leader, of: cut}, premise: true}
  - name: a client that waits for no write reads from it
    get: {client: reader, key: x, at: cut, retry: false, may_fail: true, timeout: 300ms}
  - sleep: 2s
  - {name: a lease may last an election timeout, expect: {acknowledged: {by: cut, since: cut, after: 300ms, at_most: 0}}}
  - repeat: {duration: 10s, steps: [sleep: 100ms], until: {acknowledged: {by: all, since: cut, at_least: 60}}}
  - expect: {acknowledged: {by: all, since: cut, at_least: 60}}
  - heal: cut
  - sleep: 500ms
