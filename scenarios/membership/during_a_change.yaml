# The acknowledgements for a change are late, and something else happens before they arrive.
# Fails with the bug: promotion_asserts, in remove-joining-writes
version: 1
name: during a change
description: The cluster serves afterwards, and its members agree on who they are.
tags: [membership, combination]
points: [members.change]
cluster: {nodes: 4, voters: [n1, n2, n3]}
parts:
  change:
    remove:
      steps: [{remove: n3, premise: true}]
    remove_leader:
      steps: [{remove: n1, premise: true}]
    demote_leader:
      steps: [{demote: n1, premise: true}]
  n4_is:
    absent: {}
    joining:
      description: It catches up during the change.
      steps:
        - {add: {nodes: n4, wait: false}, premise: true}
        - wait_for: {affected: {by: of_n4, at_least: 1}, timeout: 1s, may_fail: true}
  meanwhile:
    nothing: {}
    writes:
      steps:
        - put: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
        - start: {target: n1, count: 3, wait: false}
    a_second_change:
      steps: [remove: {nodes: n2, timeout: 30ms, may_fail: true}]
    a_transfer:
      steps: [transfer: {to: n3, timeout: 30ms, may_fail: true}]
steps:
  - elect: n1
  - put: {key: x, value: old}
  - {fault: hold, id: of_n4, src: n4, messages: [append_entries_reply], may_not_match: true}
  - $n4_is
  - {fault: hold, id: answers, src: [n2, n3], messages: [append_entries_reply]}
  - parallel:
      - serial: [$change]
      - serial:
          - sleep: 10ms
          - heal: of_n4
          - $meanwhile
          - sleep: 40ms
          - heal: answers
  - put: {key: x, value: new}
  - include: ../parts/everyone_is_asked.yml
