# Every second message may pass at once while the others take 15 ms. So messages overtake each other
# on the same link, as on a real network with several paths.
# Fails with: truncation_without_conflict
version: 1
name: overtaking
description: The order of arrival does not matter.
tags: [network, reorder]
points: [conflict.late_append]
cluster: {nodes: 3}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable}
  - {fault: reorder, id: overtaking, percent: 50, gap: 2, latency: 15ms}
  - {name: a follower finds a gap in its log, wait_for: {event: {type: append_rejected}, timeout: 20s}, premise: true}
  - sleep: 3s
  - {wait_for: {affected: {by: overtaking, at_least: 100}, timeout: 20s}, premise: true}
