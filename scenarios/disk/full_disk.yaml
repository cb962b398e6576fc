# The disk of a follower becomes full in the middle of a record. The follower stops, and catches up
# once there is room again.
# Fails with: write_error_ignored
version: 1
name: full disk
description: A follower does not acknowledge an entry that it could not store.
tags: [disk, incident]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {mark: old, nodes: leader}
  - {name: a quorum needs the other follower, fault: partition, id: behind, isolate: old+2}
  - {fault: disk_full, id: full, target: old+1, after_bytes: 40}
  - name: a log with preallocated space lasts until it needs a new file
    repeat:
      times: 120
      until: {operation: {client: writer, is: failed}}
      steps: [put: {client: writer, key: x, timeout: 200ms, may_fail: true}]
  - heal: full
  - {fault: power_loss, target: full, restart_after: 0ms}
  - {fault: kill, target: old}
  - heal: behind
  - get: {key: x}
  - restart: old
  - agree: {nodes: 3}
