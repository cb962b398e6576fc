# The leader is paused until the others have a new one and have written. When it wakes up, it hears
# clients before it hears its peers.
# Fails with: match_index_is_next_index
version: 1
name: blackbox paused leader
description: A leader that wakes up serves nothing from its old state.
tags: [blackbox, pause]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - {mark: old, nodes: leader}
  - {fault: partition, isolate: old, duration: 1500ms}
  - {fault: pause, target: old, duration: 1s}
  - sleep: 1800ms
