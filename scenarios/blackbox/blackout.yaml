# All nodes are killed at once, twice: under load, and then right after a write that nothing follows
# or overwrites.
# Fails with: log_never_synced
version: 1
name: blackbox blackout
description: Acknowledged writes come back from the disks.
tags: [blackbox, crash]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - {fault: kill, target: all, restart_after: 100ms}
  - include: parts/served.yml
  - clients: finish
  - {put: {key: last, value: kept, timeout: 20s}, if_supported: true}
  - {fault: kill, target: all, restart_after: 100ms}
  - {get: {key: last, timeout: 20s}, if_supported: true}
  - clients: resume
  - include: parts/served.yml
