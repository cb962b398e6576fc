# On a server, `freeze_timers` is a clock fault.
version: 1
name: frozen
seed: 1
cluster: {nodes: 3}
steps:
  - elect: {node: n1}
  - put: {key: x, value: a}
  - {fault: freeze_timers, target: n3}
  - {fault: kill, target: n1}
  - get: {key: x, value: a}
