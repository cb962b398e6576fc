# The power fails in the whole data centre while clients write. No node survives, so every
# acknowledged write must come back from the disks.
# Fails with: log_never_synced
version: 1
name: blackout
description: All nodes crash at once, three times, and no acknowledged write is lost.
tags: [faults, crash]
points: [restart.log]
cluster: {nodes: 5}
workload: {clients: 6, rate: 150}
steps:
  - include: parts/blackout_round.yml
  - name: the other rounds, which a server skips
    if_supported: true
    serial:
      - include: ../parts/not_on_a_server.yml
      - repeat: {times: 2, steps: [include: parts/blackout_round.yml]}
