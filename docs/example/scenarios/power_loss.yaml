version: 1
name: power_loss
description: The leader loses power while clients write.
workload: {clients: 3, rate: 30, keys: 2}
steps:
  - sleep: 500ms
  - {fault: power_loss, target: leader}
  - sleep: 1s
