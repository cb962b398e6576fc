# No other node hears the leader when it accepts a membership change. It is deposed, and the change
# disappears with its log entry. Then n1 and n2 are cut off, and the other three nodes remove n1.
# Fails with: configuration_not_rolled_back
version: 1
name: change under partition
description: The change of the deposed leader has no effect. The change of the majority is committed.
tags: [membership, partition]
points: [members.change]
cluster: {nodes: 5}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: its AppendEntries are lost, fault: loss, id: mute, percent: 100, src: first, messages: [append_entries]}
  - remove: {nodes: first+1, timeout: 50ms, may_fail: true}
  - wait_for: {leader: one, is_not: first}
  - heal: mute
  - {wait_for: {converged: true}, if_supported: true}
  - agree: {nodes: 5}
  - {name: the change has no effect, expect: {voters: [n1, n2, n3, n4, n5]}, premise: true}

  - {name: n1 and n2 are cut off, fault: partition, id: cut, groups: [[n1, n2]]}
  - wait_for: {leader: one}
  - remove: n1
  - {name: the change needs a majority of the old and of the new voters, expect: {voters: [n2, n3, n4, n5]}}
  - heal: cut
  - agree: {nodes: 4}
