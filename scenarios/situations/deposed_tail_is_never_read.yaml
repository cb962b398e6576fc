# n1 has Bob's entry where the others commit another. It restarts, hears only heartbeats for a while,
# and leads again. Bob's value must not be in its store.
# Fails with the bug: restart_applies_all
version: 1
name: deposed tail is never read
description: A node applies no entry that was not committed, neither at a restart nor on a heartbeat.
tags: [replication, crash]
points: [conflict.replaced]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {name: its entries are lost, fault: loss, percent: 100, id: unsent, src: n1, messages: [append_entries], entries: some}
  - put: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 50ms
  - {fault: kill, target: n1}
  - heal: unsent
  - elect: {node: n2, keep: true}
  - agree: {nodes: 2}
  - restart: n1
  - agree: {nodes: 3}
  - elect: n1
  - get: {key: x, at: n1}
