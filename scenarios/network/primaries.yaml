# Each node that believes that it leads is alone. The first time this is the leader. The second time it
# is the new leader and, because it heard nothing since, perhaps the old one.
# Fails with: match_index_is_next_index
version: 1
name: primaries
description: The old leaders acknowledge nothing, and the other nodes elect a new one.
tags: [network, partition]
points: [timeout.follower]
cluster: {nodes: 5}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - {fault: partition, id: first, shape: primaries}
  - wait_for: {leader: one, is_not: first}
  - {fault: partition, id: second, shape: primaries}
  - wait_for: {leader: one, is_not: second}
  - sleep: 900ms
  - name: the others make progress, however slow the machine is
    repeat: {duration: 10s, steps: [sleep: 100ms], until: {acknowledged: {by: all, since: second, at_least: 30}}}
  - {name: a lease may last an election timeout, expect: {acknowledged: {by: first, since: first, after: 300ms, at_most: 0}}}
  - expect: {acknowledged: {by: second, since: second, after: 300ms, at_most: 0}}
  - expect: {acknowledged: {by: all, since: second, at_least: 30}}
