# Each type of action, for the toy server of tests/servers/toy with OPERATED=yes.
version: 1
name: maintenance
seed: 1
cluster: {nodes: 3}
workload: {rate: 60}
steps:
  - sleep: 400ms
  - run: compact
  - run: {action: snapshot, target: n2}
  - run: {command: [echo, "{name}"], target: n1}
  - sleep: 400ms
  - run: {action: stop, target: n3}
  - sleep: 400ms
