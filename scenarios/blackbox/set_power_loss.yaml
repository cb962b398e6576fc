# All nodes lose their power at one instant. The check counts what the unsynced bytes held.
# The finish reads each set from each node.
# Fails with the plant: lost_at_power_loss
version: 1
name: blackbox set power loss
description: No acknowledged element is lost in a power loss.
tags: [blackbox, workload, set, crash, disk]
include: parts/cluster.yml
cluster: {kind: etcd}  # --kind replaces it
workload: {type: set}
steps:
  - include: parts/served.yml
  - sleep: 1s
  - {fault: power_loss, target: all, loses: all, restart_after: 100ms}
  - include: parts/served.yml
