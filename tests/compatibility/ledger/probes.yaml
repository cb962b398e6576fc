# Outages that are long enough for probes, for the toy server of tests/servers/toy.
version: 1
name: probes
seed: 1
cluster: {nodes: 3}
workload: {type: register, clients: 1, rate: 10, keys: 1}
steps:
  - sleep: 500ms
  - {fault: pause, target: all, duration: 1500ms}
  - sleep: 2s
  - {fault: kill, target: all, restart_after: 1500ms}
  - sleep: 3s
