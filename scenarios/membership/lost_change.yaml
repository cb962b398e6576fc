# The leader n1 appends a change that no other node gets, and is deposed. It returns, and leads again.
# Fails with the bug: drops_committed_members, in remove_leader-a_change-within_the_tail-restarts
version: 1
name: lost change
description: n1 goes by the committed members, and accepts the next change.
tags: [membership, combination]
cluster: {nodes: 4, voters: [n1, n2, n3]}
variables: {shared: 1, missed: {key: x, at: [n2, n3]}}
exhaustive: [after, snapshot, meanwhile]
parts:
  change:
    remove:
      steps: [remove: {nodes: n3, timeout: 30ms, may_fail: true}]
    remove_leader:
      steps: [remove: {nodes: n1, timeout: 30ms, may_fail: true}]
    remove_both:
      description: A leader that took a second change before the first is committed would be alone.
      steps:
        - remove: {nodes: n3, timeout: 15ms, may_fail: true}
        - remove: {nodes: n2, timeout: 15ms, may_fail: true}
    demote:
      steps: [demote: {nodes: n3, timeout: 30ms, may_fail: true}]
  after:
    a_write: {}
    a_change:
      cluster: {voters: [n1, n2, n3, n4]}
      steps: [{remove: n4, premise: true}]
  snapshot:
    none: {}
    before_it:
      description: n1 takes one while the change is in its log.
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      variables: {shared: 4}
      steps: [put: {key: filler, near_snapshot: true}]
    within_the_tail:
      description: The others take one at an index that n1 has with another term.
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      variables: {missed: {key: x, times: 4, at: [n2, n3]}}
      steps: [put: {key: filler, near_snapshot: true}]
    behind_the_tail:
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      variables: {missed: {key: x, past_snapshot: true, at: [n2, n3]}}
  meanwhile:
    waits: {}
    restarts:
      steps:
        - {fault: kill, target: n1}
        - restart: n1
steps:
  - elect: n1
  - put: {key: x, value: old}
  - $after
  - $snapshot
  - {name: the leader has its answers, sleep: 10ms}
  - {fault: hold, id: answers, dst: n1, messages: [append_entries_reply], may_not_match: true}
  - start: {target: n1, count: $shared, wait: false}
  - sleep: 20ms
  - {fault: loss, percent: 100, src: n1}
  - $change
  - heal: answers
  - start: {target: n1, count: 6, wait: false}
  - sleep: 20ms
  - {fault: partition, isolate: n1, may_not_match: true}
  - wait_for: {leader: one, is_not: n1}
  - put: $missed
  - $meanwhile
  - include: ../parts/everyone_is_asked.yml
  - heal: all
  - name: an append may have waited for its connection, and would resolve the conflict before a snapshot
    fault: loss
    percent: 100
    dst: n1
    messages: [append_entries]
    next: 1
    may_not_match: true
  - wait_for: {caught_up: n1, timeout: 10s}
  - {name: a server may have passed the request on, expect: {voters: [n1, n2, n3]}, premise: true}
  - elect: n1
  - wait_for: {voters: [n1, n2, n3]}
  - {fault: kill, target: n2}
  - put: {key: x}
  - remove: n2
  - {name: its disk must say the same, fault: kill, target: n1}
  - restart: n1
  - put: {key: x}
