# Two voters become one. Servers have shortcuts for a cluster of one, which needs no reply.
# Fails with the bug: removed_leader_reads, in the_leader-stays
version: 1
name: one voter is left
description: The last voter serves every write, and the node that has left serves no old one.
tags: [membership, combination]
cluster: {nodes: 2}
parts:
  leaves:
    the_follower:
      variables: {last: n1, gone: n2}
      steps: [{remove: n2, premise: true}]
    the_leader:
      description: It runs on for a while, and hears nothing of its successor.
      variables: {last: n2, gone: n1}
      steps:
        - {remove: {nodes: n1, wait: false}, premise: true}
        - sleep: 60ms
        - {fault: partition, isolate: n1, may_not_match: true}
        - put: {key: x, at: n2, timeout: 2s, may_fail: true}
        - include: ../parts/everyone_is_asked.yml
        - heal: all
        - {remove: n1, premise: true}
    a_silent_follower:
      description: A write waits for it. Only a change that takes effect at once can commit.
      variables: {last: n1, gone: n2}
      steps:
        - {name: the leader has its answers, sleep: 10ms}
        - {fault: hold, dst: n1, messages: [append_entries_reply]}
        - put: {client: bob, key: x, value: open, at: n1, wait: false, retry: false, may_fail: true}
        - {wait_for: {entry: {client: bob, in: n2}}, premise: true}
        - {remove: {nodes: n2, timeout: 50ms, may_fail: true}}
        - {name: a lease ends, sleep: 600ms}
        - {name: n1 is a quorum, get: {key: y, at: n1, timeout: 300ms}, premise: true, skip_if_unmet: true}
        - {attempts: 5, interval: 200ms, steps: [get: {key: x, value: open, at: n1}]}
        - heal: all
        - {remove: n2, premise: true}
  then:
    stays: {}
    takes_a_snapshot:
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      steps:
        - put: {key: filler, past_snapshot: true}
        - {fault: kill, target: $last}
        - restart: $last
    loses_power:
      steps:
        - {fault: slow_disk, id: slow, target: $last, calls: sync, latency: 20ms, may_not_match: true}
        - put: {key: x, at: $last}
        - {fault: power_loss, target: $last, loses: all}
        - heal: slow
        - restart: $last
steps:
  - elect: n1
  - put: {key: x, value: old}
  - $leaves
  - $then
  - get: {key: x}
  - {add: $gone, premise: true}
  - put: {key: x}
