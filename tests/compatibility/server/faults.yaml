# Each request of a driver, the faults of packets, and each way to end a server.
version: 1
name: server faults
seed: 1
cluster: {kind: toy.yaml, nodes: 3}
workload: {clients: 2, rate: 20, keys: 2}
steps:
  - wait_for: {leader: stable}
  - put: {key: x, value: a, at: n2}
  - cas: {key: x, from: a, to: b}
  - {fault: delay, port: 7000, latency: 2ms, duration: 200ms}
  - {fault: reset, target: n1, port: 7000, may_not_match: true}
  - sleep: 300ms
  - {fault: terminate, target: n3, restart_after: 0ms}
  - wait_for: {leader: stable}
  - {fault: power_loss, target: n1, loses: all, restart_after: 0ms}
  - wait_for: {leader: stable}
  - get: {key: x, value: b}
  - transfer: {to: n2}
  - sleep: 200ms
