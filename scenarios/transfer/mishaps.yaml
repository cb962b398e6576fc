# n1 hands its leadership to n3, and something goes wrong.
# Fails with the bug: drops_lower_terms, in heir_is_not_heard-loses_its_leader
version: 1
name: mishaps
description: The cluster serves afterwards, and no node answers with an old value.
tags: [transfer, combination]
cluster: {nodes: 3}
parts:
  mishap:
    heir_is_down:
      steps:
        - {fault: kill, target: n3}
        - put: {key: x}
        - transfer: {to: n3, timeout: 50ms, may_fail: true}
    heir_is_not_heard:
      description: It enters a new term, of which the others know nothing.
      points: [transfer.timeout_now]
      steps:
        - {fault: loss, percent: 100, src: n3, may_not_match: true}
        - transfer: {to: n3, timeout: 50ms, may_fail: true}
        - {fault: partition, isolate: n3, may_not_match: true}
        - {name: TCP would deliver its request later, fault: kill, target: n3, machine: down}
        - restart: n3
    request_is_late:
      description: It arrives when n1 has given up, and n1 does not hear of its effect.
      points: [transfer.timeout_now]
      steps:
        - {fault: hold, id: late, dst: n3, messages: [timeout_now]}
        - {fault: freeze_timers, target: n3, if_supported: true}
        - transfer: {to: n3, timeout: 50ms, may_fail: true}
        - sleep: 350ms
        - {fault: loss, percent: 100, dst: n1, src: n3, may_not_match: true}
        - {fault: hold, dst: n1, src: n2, may_not_match: true}
        - heal: late
        - {wait_for: {leader: one, is_not: n1, as: heir}, premise: true, skip_if_unmet: true}
        - put: {key: x, at: heir}
        - include: ../parts/everyone_is_asked.yml
        - heal: all
    heir_needs_a_snapshot:
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      steps:
        - {fault: kill, target: n3}
        - put: {key: filler, past_snapshot: true}
        - restart: n3
        - transfer: {to: n3, timeout: 400ms, may_fail: true}
    leader_is_deposed:
      steps:
        - {fault: partition, isolate: n1}
        - transfer: {to: n3, timeout: 50ms, may_fail: true}
  then:
    goes_on: {}
    loses_its_leader:
      steps:
        - {fault: kill, target: leader}
        - heal: all
        - {only_if: {down: n3}, unless: {count: {of: down, at_most: 1}}, restart: n3}
        - put: {key: x}
    tries_again:
      steps:
        - heal: all
        - restart: all
        - agree: {nodes: 3}
        - elect: n1
        - put: {key: x, at: n1}
        - transfer: n2
steps:
  - elect: n1
  - put: {key: x, value: old}
  - agree: {nodes: 3}
  - {name: the leader has its answers, sleep: 10ms}
  - $mishap
  - put: {key: x}
  - include: ../parts/everyone_is_asked.yml
  - $then
