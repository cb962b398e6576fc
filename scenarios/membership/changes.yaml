# The members change, and then something makes the nodes recall who they are.
# Fails with: commit_by_first_configuration, in replace-a_failover
version: 1
name: changes
description: The change lasts, and the new voters serve without the old ones.
tags: [membership, combination]
points: [members.change]
cluster: {nodes: 4, voters: [n1, n2, n3]}
parts:
  change:
    add:
      variables: {voters: [n1, n2, n3, n4], spare: n3}
      steps: [{add: n4, premise: true}]
    replace:
      variables: {voters: [n1, n2, n4], spare: n1}
      steps:
        - {add: n4, premise: true}
        - {remove: n3, premise: true}
    promote:
      variables: {voters: [n1, n2, n3, n4], spare: n3}
      steps:
        - {add: {nodes: n4, as: learner}, premise: true}
        - {promote: n4, premise: true}
  then:
    a_failover:
      steps: [{fault: kill, target: leader, restart_after: 500ms}]
    a_restart:
      steps:
        - {fault: power_loss, target: $voters, loses: all}
        - restart: $voters
    a_snapshot:
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      steps:
        - put: {key: filler, past_snapshot: true}
        - {name: a server may compact only now and then, sleep: 300ms}
        - {fault: kill, target: $voters}
        - restart: $voters
steps:
  - wait_for: {leader: stable}
  - put: {key: x, value: old}
  - $change
  - put: {key: x, value: new}
  - $then
  - sleep: 600ms
  - put: {key: y}
  - wait_for: {voters: $voters}
  - {fault: kill, target: $spare}
  - put: {key: y}
  - get: {key: x}
