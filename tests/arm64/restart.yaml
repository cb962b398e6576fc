# SPDX-License-Identifier: Apache-2.0
version: 1
name: restart under load
needs: [time_scale]
cluster: {nodes: 3}
workload: {clients: 3, rate: 30}
steps:
  - put: {key: x, timeout: 60s}
  - {fault: clock, target: one, rate: 1.2, duration: 300ms}
  - sleep: 300ms
  - {fault: power_loss, target: one, restart_after: 100ms}
  - sleep: 700ms
