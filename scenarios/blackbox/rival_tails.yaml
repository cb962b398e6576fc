# One leader after the other appends entries that reach nobody. Later leaders must overwrite them.
# Fails with: conflicting_entry_kept
version: 1
name: blackbox rival tails
description: Entries of a deposed leader are replaced, not applied.
tags: [blackbox, partition]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - repeat:
      times: 3
      steps:
        - {fault: partition, isolate: leader, direction: from, duration: 700ms}
        - sleep: 1s
