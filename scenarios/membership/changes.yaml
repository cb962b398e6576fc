# The members change. n2 learns of it in some way, and then something makes the nodes recall who
# they are. At last n2 leads, and so shows the members that it goes by.
# Fails with the bug: install_keeps_members, in add-from_a_snapshot-a_failover-serves, on the library
version: 1
name: changes
description: The change lasts, and only a majority of the new voters can serve.
tags: [membership, combination]
points: [members.change]
cluster: {nodes: 4, voters: [n1, n2, n3]}
variables: {spare: n3, needed: n1}
parts:
  change:
    add:
      variables: {members: {voters: [n1, n2, n3, n4]}}
      steps:
        - {add: n4, premise: true}
        - {name: a repeated request changes nothing, add: {nodes: n4, timeout: 50ms, may_fail: true}}
    replace:
      variables: {members: {voters: [n1, n2, n4]}, spare: n1, needed: n4}
      steps:
        - {add: n4, premise: true}
        - {remove: n3, premise: true}
    add_learner:
      variables: {members: {voters: [n1, n2, n3], learners: [n4]}}
      steps:
        - {add: {nodes: n4, as: learner}, premise: true}
        - {name: a learner must not lead, transfer: {to: n4, timeout: 50ms, may_fail: true}, if_supported: true}
    promote:
      variables: {members: {voters: [n1, n2, n3, n4]}}
      steps:
        - {add: {nodes: n4, as: learner}, premise: true}
        - {promote: n4, premise: true}
    demote:
      cluster: {voters: [n1, n2, n3, n4]}
      variables: {members: {voters: [n1, n2, n3], learners: [n4]}}
      steps: [{demote: n4, premise: true}]
    remove:
      cluster: {voters: [n1, n2, n3, n4]}
      variables: {members: {voters: [n1, n2, n3]}}
      steps: [{remove: n4, premise: true}]
    remove_leader:
      cluster: {voters: [n1, n2, n3, n4]}
      variables: {members: {voters: [n2, n3, n4]}, needed: n4}
      steps: [{remove: n1, premise: true}]
    take_back:
      cluster: {voters: [n1, n2, n3, n4]}
      variables: {members: {voters: [n1, n2, n3, n4]}}
      steps:
        - {remove: n4, premise: true}
        - put: {key: x}
        - {add: n4, premise: true}
  learns:
    at_once:
      variables: {missed: {key: x}}
    from_the_log:
      variables: {missed: {key: x}}
      steps: [{fault: pause, target: n2}]
    from_a_snapshot:
      description: So does a new node.
      needs: [snapshot_threshold]
      points: [snapshot.installed]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      variables: {missed: {key: x, past_snapshot: true}}
      steps:
        - {fault: pause, target: n2}
        - put: {key: filler, near_snapshot: true}
        - put: {key: filler, times: 4}
  then:
    a_failover:
      steps:
        - {fault: kill, id: deposed, target: leader}
        - wait_for: {leader: one, timeout: 10s}
        - restart: deposed
    a_restart:
      steps:
        - {fault: power_loss, id: running, target: up, loses: all}
        - restart: running
    a_snapshot:
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      steps:
        - put: {key: filler, past_snapshot: true}
        - {name: a server may compact only now and then, sleep: 300ms}
        - {fault: kill, id: running, target: up}
        - restart: running
  at_last:
    serves:
      steps:
        - {fault: kill, target: $needed}
        - put: {client: bob, key: x, at: n2, retry: false, may_fail: true, timeout: 100ms}
        - {name: too few voters are left, expect: {operation: {client: bob, is: failed}}}
    changes_again:
      steps:
        - remove: $spare
        - put: {key: y}
steps:
  - {elect: n1, if_supported: true}
  - put: {key: kept}
  - put: {key: x, value: old}
  - $learns
  - $change
  - only_if: {count: {of: isolated, at_least: 1}}
    serial:
      - name: a server may add no node while one is down, so n2 was only paused until now
        fault: kill
        target: n2
      - put: $missed
      - restart: n2
      - {wait_for: {caught_up: n2, timeout: 10s}, if_supported: true}
      - {elect: n2, if_supported: true}
      - {name: a restart may repair what it has in memory, wait_for: $members}
  - $then
  - put: {key: x, value: new}
  - {wait_for: {caught_up: n2, timeout: 10s}, if_supported: true}
  - {elect: n2, if_supported: true}
  - wait_for: $members
  - {fault: kill, target: $spare}
  - put: {key: y}
  - include: ../parts/everyone_is_asked.yml
  - $at_last
