# All nodes lose their power at one instant, twice. Every unsynced byte is gone.
# Fails with: log_never_synced
version: 1
name: blackbox power loss
description: Acknowledged writes were synced.
tags: [blackbox, crash, disk]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - repeat:
      times: 2
      steps:
        - {fault: power_loss, target: all, loses: all, restart_after: 100ms}
        - include: parts/served.yml
