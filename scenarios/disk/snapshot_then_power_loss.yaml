# The log is cut after a snapshot, and the power fails. The new name of the snapshot must be as
# durable as the cut.
# Fails with: snapshot_rename_not_synced
version: 1
name: snapshot then power loss
description: A snapshot survives the power loss that its shortened log survives.
tags: [disk]
needs: [snapshot_threshold]
points: [snapshot.restart]
cluster: {nodes: 3, snapshot_threshold: 5, trailing_entries: 0}
steps:
  - agree: {nodes: 3}
  - {name: a server shows its snapshot only by sending it, fault: kill, target: n3}
  - put: {key: x, past_snapshot: true}
  - {name: a server may compact only now and then, sleep: 300ms}
  - {fault: power_loss, target: [n1, n2], loses: all, model: posix, if_supported: true}
  - {unless: {down: n1}, fault: power_loss, target: [n1, n2], loses: all}
  - restart: all
  - agree: {nodes: 3}
