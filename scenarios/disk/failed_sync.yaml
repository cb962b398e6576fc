# A sync fails. Linux then marks the pages as clean, so a second sync succeeds without writing them
# (Rebello et al., "Can Applications Recover from fsync Failures?", 2020). The node must stop, or
# write the data again.
# Fails with: failed_sync_retried
version: 1
name: failed sync
description: A follower does not acknowledge data whose sync has failed.
tags: [disk, incident]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {mark: old, nodes: leader}
  - {name: a quorum needs the other follower, fault: partition, id: behind, isolate: old+2}
  - {fault: disk_error, id: failing, target: old+1, calls: sync, nth: 1}
  - put: {client: writer, key: x, timeout: 200ms, may_fail: true}
  - {fault: power_loss, target: failing, restart_after: 0ms}
  - {fault: kill, target: old}
  - heal: behind
  - get: {key: x}
  - restart: old
  - agree: {nodes: 3}
