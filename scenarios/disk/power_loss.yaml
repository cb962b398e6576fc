# All nodes lose their power at one instant, right after a commit. Every unsynced byte is gone.
# Fails with: log_never_synced
version: 1
name: power loss
description: Acknowledged writes survive a power loss on all nodes.
tags: [disk]
points: [restart.log]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100, keys: 4}
steps:
  - repeat:
      times: 2
      steps:
        - agree: {nodes: 3, times: 3}
        - {fault: power_loss, target: all, loses: all, restart_after: 0ms}
  - agree: {nodes: 3}
