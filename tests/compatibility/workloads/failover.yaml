# A short history of any workload across a failover, for the toy server of tests/servers/toy.
version: 1
name: failover
seed: 1
cluster: {nodes: 3}
promises: kind
workload: {clients: 6, rate: 100, keys: 2, reads_from: any, request_timeout: 300ms, give_up_after: 900ms}
steps:
  - sleep: 600ms
  - {fault: partition, isolate: leader, duration: 600ms}
  - sleep: 1200ms
