# A write reaches both followers, but their acknowledgements do not reach the leader. It is deposed,
# and its successor commits the write.
# Fails with the bug: refuses_open_writes
version: 1
name: deposed with an open write
description: A deposed leader does not refuse a write that may still commit.
tags: [replication, partition]
other_sizes: [5]
points: [term.leader_yields]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - wait_for: {leader: stable, as: old}
  - {fault: loss, percent: 100, id: deaf, dst: old, messages: [append_entries_reply], entries: some}
  - put: {client: bob, key: x, at: old, wait: false, retry: false, may_fail: true}
  - sleep: 20ms
  - {fault: hold, id: mute, src: old}
  - wait_for: {leader: one, is_not: old}
  - heal: all
  - sleep: 200ms
  - get: {key: x}
