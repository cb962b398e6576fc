# Requests of the leader overtake one another. The last old ones arrive after it is cut off, so it
# cannot send again what a follower deletes.
# Fails with: match_index_is_next_index
version: 1
name: blackbox reorder then depose
description: An old AppendEntries removes no entry that a follower has acknowledged.
tags: [blackbox, reorder]
include: parts/cluster.yml
steps:
  - include: parts/served.yml
  - repeat:
      times: 3
      steps:
        - {mark: old, nodes: leader}
        - {fault: reorder, src: old, percent: 50, latency: 100ms, duration: 400ms}
        - sleep: 350ms
        - {fault: partition, isolate: old, in_flight: deliver, duration: 700ms}
        - sleep: 1s
