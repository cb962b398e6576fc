# A full disk leaves half a record at the end of each log. Recovery must cut it off: a record that is
# written behind it would be dropped at the next start.
# Fails with: log_not_persisted
version: 1
name: writes after a torn record
description: A write survives although the log before it once ended in half a record.
tags: [disk, persistence]
points: [restart.log]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {fault: disk_full, id: full, target: all, after_bytes: 40}
  - name: a log with preallocated space lasts until it needs a new file
    repeat:
      times: 120
      until: {operation: {client: writer, is: failed}}
      steps: [put: {client: writer, key: y, timeout: 200ms, may_fail: true}]
  - heal: full
  - {fault: kill, target: all, may_not_match: true}
  - restart: all
  - put: {key: x, value: kept}
  - {fault: kill, target: all, restart_after: 0ms}
  - get: {key: x, value: kept}
