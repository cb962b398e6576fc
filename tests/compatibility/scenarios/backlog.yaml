# Slow followers get more messages than they can handle. In the first release they stay slow after
# the fault has ended, and one misses its election timeout. That is no fault of its Raft.
version: 1
name: backlog
seed: 15
cluster: {nodes: 3}
workload: {rate: 100, clients: 16, request_timeout: 100ms}
steps:
  - wait_for: {leader: stable}
  - {fault: slow, target: followers, per_event: 20ms, duration: 2s}
  - sleep: 2100ms
  - {fault: partition, isolate: one, duration: 2s}
  - sleep: 2500ms
