# The isolated leader takes writes that never commit. Then a node restarts while another one leads.
version: 1
name: failover
cluster: {nodes: 3}
workload: {type: register, clients: 4, rate: 30, keys: 2, request_timeout: 500ms}
steps:
  - sleep: 300ms
  - {mark: old, nodes: leader}
  - {fault: partition, isolate: old, duration: 1s}
  - name: no other write can hide the loss of this one
    put: {key: own, at: old, retry: false, may_fail: true, timeout: 500ms}
  - sleep: 1s
  - get: {key: own}
  - {fault: kill, target: leader, restart_after: 200ms}
  - sleep: 1s
