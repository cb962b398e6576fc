# A server puts a received snapshot in place by renames. The power fails before the second of them,
# when the server may already have noted the snapshot as installed. If there is only one, it fails afterwards.
# Fails with: snapshot_never_synced
version: 1
name: power loss while installing
description: A follower starts after a power loss in the middle of installing a snapshot.
tags: [snapshots, disk]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - put: {key: x, times: 25, past_snapshot: true, at: [n1, n2]}
  - {name: a server may compact only now and then, sleep: 300ms}
  - {name: or keep old entries in memory, fault: kill, target: [n1, n2]}
  - restart: [n1, n2]
  - agree: {nodes: 2}
  - {fault: hold, id: late, dst: n3, messages: [install_snapshot]}
  - restart: n3
  - {wait_for: {affected: {by: late, at_least: 1}}, premise: true}
  - parallel:
      - {fault: power_loss, target: n3, before: {call: rename, nth: 2}, loses: all, timeout: 1s, may_not_match: true}
      - heal: late
  - {unless: {down: n3}, fault: power_loss, target: n3, loses: all}
  - restart: n3
  - agree: {nodes: 3}
