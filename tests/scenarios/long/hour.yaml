# SPDX-License-Identifier: Apache-2.0
version: 1
name: an hour
description: An hour at 1,000 operations a second, with a crash or a partition every minute.
time_limit: 2h
cluster: {nodes: 3}
workload: {clients: 16, rate: 1000}
steps:
  - repeat:
      times: 30
      steps:
        - {fault: kill, target: leader, restart_after: 5s}
        - sleep: 1m
        - {fault: partition, isolate: leader, duration: 5s}
        - sleep: 1m
