# A short queue history across a failover, for the toy server of tests/servers/toy.
version: 1
name: queue
seed: 1
cluster: {nodes: 3}
workload: {type: queue, clients: 4, rate: 60, keys: 2, ttl: 300ms, request_timeout: 300ms, give_up_after: 900ms}
steps:
  - sleep: 600ms
  - {fault: partition, isolate: leader, duration: 600ms}
  - sleep: 1200ms
