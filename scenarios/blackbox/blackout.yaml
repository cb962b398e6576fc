# All nodes are killed at once, twice.
# Fails with: log_never_synced
version: 1
name: blackbox blackout
description: Acknowledged writes come back from the disks.
tags: [blackbox, crash]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - repeat:
      times: 2
      steps:
        - {fault: kill, target: all, restart_after: 100ms}
        - include: parts/served.yml
