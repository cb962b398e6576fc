# The leader hears nobody, but its heartbeats arrive. Then it falls silent as well.
# Fails with: match_index_is_next_index
version: 1
name: blackbox deaf leader
description: A leader without replies commits nothing.
tags: [blackbox, partition]
other_sizes: [5]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - {mark: old, nodes: leader}
  - {fault: partition, isolate: old, direction: to, duration: 1800ms, may_not_match: true}
  - sleep: 300ms
  - {fault: partition, isolate: old, direction: from, duration: 1500ms}
  - sleep: 1800ms
