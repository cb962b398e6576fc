# A log that is full goes on in a new file: after 64 MB in etcd, and after a snapshot in squall's own
# Raft. The power fails as that file gets its name.
# Fails with: log_never_synced
version: 1
name: full segment
description: Acknowledged writes survive a power loss at the start of a new log segment.
tags: [disk, persistence]
needs: [snapshot_threshold]
cluster: {nodes: 1, snapshot_threshold: 150}
steps:
  - put: {key: x, value: kept}
  - {name: a server may limit the size of a value, put: {key: large, value_size: 500000, timeout: 1s}, premise: true}
  - race:
      - {fault: power_loss, target: n1, after: {call: rename}, loses: all, timeout: 60s}
      - {put: {key: large, value_size: 500000, times: 160}, premise: true}
  - {expect: {down: n1}, premise: true}
  - restart: n1
  - get: {key: x, value: kept}
