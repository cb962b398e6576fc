# Messages take a good part of an election timeout, so candidates compete.
# Fails with: logs_not_compared
version: 1
name: blackbox slow elections
description: A term has one leader, however many nodes stand in it.
tags: [blackbox, delay]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - {fault: delay, latency: 40ms, distribution: exponential}
  - repeat:
      times: 5
      steps:
        - {fault: partition, isolate: leader, duration: 500ms}
        - sleep: 650ms
