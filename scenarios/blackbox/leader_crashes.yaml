# The leader is killed and comes back, three times.
# Fails with: log_not_persisted
version: 1
name: blackbox leader crashes
description: A restarted leader rejoins with all its entries.
tags: [blackbox, crash]
points: [restart.log]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - repeat:
      times: 3
      steps:
        - {fault: kill, target: leader, restart_after: 200ms}
        - include: parts/served.yml
        - sleep: 300ms
