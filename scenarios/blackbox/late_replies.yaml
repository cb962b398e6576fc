# The replies to a leader arrive when another node has led and written.
# Fails with: match_index_is_next_index
version: 1
name: blackbox late replies
description: A reply of an earlier term confirms nothing.
tags: [blackbox, delay]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - repeat:
      times: 2
      steps:
        - {mark: old, nodes: leader}
        - {fault: delay, dst: old, latency: 900ms, duration: 100ms, may_not_match: true}
        - sleep: 100ms
        - {fault: partition, isolate: old, in_flight: deliver, duration: 1200ms}
        - sleep: 1500ms
