# On a conflict a follower deletes the entry "and all that follow it" (Figure 2). n1 returns with
# five entries of term 1, and n2 replaces only two of them. A log that still ended with term 1 would
# look older than that of n3, which lacks a committed write.
# Fails with: conflict_keeps_the_tail, conflicting_entry_kept
version: 1
name: conflict removes the tail
description: n1 drops its whole tail, and denies n3 its vote.
tags: [guide, replication]
points: [conflict.longer_tail]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {name: its entries are lost, fault: loss, percent: 100, id: unsent, src: n1, messages: [append_entries], entries: some}
  - start: {target: n1, count: 5}
  - sleep: 100ms
  - {fault: partition, id: cut, isolate: n1}
  - heal: unsent
  - elect: {node: n2, keep: true}
  - put: {key: x, value: a, at: n2}
  - {fault: partition, isolate: n3}
  - heal: cut
  - put: {key: x, value: b, at: n2}
  - {fault: kill, target: n2}
  - {fault: kill, target: n1}
  - heal: all
  - restart: n1
  - {name: only n3 asks for votes, fault: freeze_timers, target: n1, duration: 700ms}
  - get: {key: x, value: b}
