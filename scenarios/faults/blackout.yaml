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
  - repeat:
      times: 3
      steps:
        - agree: {nodes: 5}
        - sleep: 200ms
        - {when: {message: {messages: [append_entries_reply], entries: some}}, fault: blackout, premise: true}
        - expect: {leader: none}
        - restart: all
