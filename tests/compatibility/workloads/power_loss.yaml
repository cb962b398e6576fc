# The same across a power loss of all nodes.
version: 1
name: power loss
seed: 1
cluster: {nodes: 3}
promises: kind
workload: {clients: 6, rate: 100, keys: 2, reads_from: any, request_timeout: 300ms, give_up_after: 900ms}
steps:
  - sleep: 600ms
  - {fault: power_loss, target: all, loses: all, restart_after: 0ms}
  - sleep: 1200ms
