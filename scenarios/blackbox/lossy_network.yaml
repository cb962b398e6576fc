# A third of all messages is lost, and the leader changes meanwhile.
# Fails with: conflicting_entry_kept
version: 1
name: blackbox lossy network
description: Lost messages are sent again, and lose no write.
tags: [blackbox, loss]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - {fault: loss, percent: 30}
  - repeat:
      times: 2
      steps:
        - sleep: 600ms
        - {fault: partition, isolate: leader, duration: 700ms}
        - sleep: 700ms
