# More than a million messages, with more than a gigabyte of logs.
version: 1
name: a million messages
cluster: {nodes: 5}
workload: {clients: 8, rate: 2000, keys: 16, mix: {read: 20, put: 80}, request_timeout: 100ms}
log_network: all
steps:
  - repeat:
      times: 4
      steps:
        - sleep: 7s
        - {fault: partition, isolate: leader, duration: 2s}
        - sleep: 7s
        - {fault: kill, target: leader, restart_after: 1s}
        - sleep: 4s
