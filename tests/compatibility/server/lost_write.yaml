# Must fail: the server syncs nothing. The first power loss takes the write of x.
version: 1
name: lost write
seed: 1
cluster: {kind: "toy.yaml:SYNC=no", nodes: 2}
steps:
  - put: {key: first, value: a}
  - {fault: terminate, target: n2, restart_after: 0ms}
  - wait_for: {leader: stable}
  - put: {key: x, value: b}
  - {fault: power_loss, target: all, loses: all, restart_after: 0ms}
  - wait_for: {leader: stable}
  - put: {key: later, value: c}
  - {fault: power_loss, target: all, loses: all, restart_after: 0ms}
  - wait_for: {leader: stable}
  - get: {key: x}
