# The isolated leader takes writes that never commit. Then a node restarts while another one leads.
version: 1
name: failover
cluster: {nodes: 3}
workload: {type: register, clients: 4, rate: 30, keys: 2, request_timeout: 500ms}
steps:
  - sleep: 300ms
  - {fault: partition, isolate: leader, duration: 1s}
  - sleep: 1300ms
  - {fault: kill, target: leader, restart_after: 200ms}
  - sleep: 1s
