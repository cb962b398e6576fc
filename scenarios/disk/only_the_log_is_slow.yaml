# The leader's log hangs in a sync, while its other files and its network work. The others must
# take over. After https://github.com/etcd-io/etcd/issues/15247.
# Fails with: stalled_leader_stays
version: 1
name: only the log is slow
description: A leader whose log cannot be synced does not block the healthy nodes.
tags: [disk, incident]
needs: [check_quorum, squall_files]
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable, as: old}
  - put: {key: x, value: before}
  - {fault: slow_disk, id: stalled, target: old, calls: sync, file: wal}
  - put: {key: x, value: during}
  - get: {key: x, value: during}
  - heal: stalled
  - agree: {nodes: 3, retry: true}
