# A sync of the log fails, and the kernel makes the file system read-only. It still is when the node
# starts again. After https://github.com/tarantool/tarantool/issues/12292.
# Fails with: failed_sync_retried
version: 1
name: read-only after a failed sync
description: A node on a read-only file system acknowledges nothing, and returns after the repair.
tags: [disk, incident]
needs: [squall_files]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {mark: old, nodes: leader}
  - {name: a quorum needs the other follower, fault: partition, id: behind, isolate: old+2}
  - {fault: disk_error, id: failing, target: old+1, calls: sync, file: wal, nth: 1}
  - put: {client: writer, key: x, timeout: 200ms, may_fail: true}
  - {fault: disk_error, id: read_only, target: failing, calls: all, errno: EROFS}
  - heal: failing
  - {fault: power_loss, target: failing, restart_after: 0ms}
  - sleep: 300ms
  - {fault: kill, target: old}
  - heal: read_only
  - restart: failing
  - heal: behind
  - get: {key: x}
  - restart: old
  - agree: {nodes: 3}
