# Each reply of a described client: a missing key, a value, a write and a refusal.
version: 1
name: failover
seed: 1
points: [election.won]
cluster: {nodes: 3}
workload: {clients: 2, rate: 10, keys: 2}
steps:
  - get: {key: x, value: ""}
  - put: {key: x, value: a}
  - {fault: kill, target: leader, restart_after: 300ms}
  - get: {key: x, value: a}
