# 6.5840 TestSnapshotRPC4B. n3 misses 51 puts that the others compact. It must install a snapshot to
# form a majority with n1. The lab writes 50 keys and reads two of them; the 48 other puts share one
# key here.
# Fails with: installed_state_not_loaded
version: 1
name: kv snapshot rpc
tags: [lab, kv, snapshots, partition]
needs: [snapshot_threshold]
points: [snapshot.installed]
include: parts/raft.yml
cluster: {nodes: 3, snapshot_threshold: 14}
steps:
  - put: {key: a, value: A}
  - get: {key: a, value: A}

  - disconnect: n3
  - put: {client: ann, key: "1", value: "1", at: [n1, n2]}
  - put: {client: ann, key: other, times: 48, at: [n1, n2]}
  - put: {client: ann, key: "49", value: "49", at: [n1, n2]}
  - sleep: 1s
  - put: {client: ann, key: b, value: B, at: [n1, n2]}
  - expect: {log_bytes: {at_most: 8000}}

  - disconnect: n2
  - heal: n3
  - put: {client: bob, key: c, value: C, at: [n1, n3]}
  - put: {client: bob, key: d, value: D, at: [n1, n3]}
  - get: {client: bob, key: a, value: A, at: [n1, n3]}
  - get: {client: bob, key: b, value: B, at: [n1, n3]}
  - get: {client: bob, key: "1", value: "1", at: [n1, n3]}
  - get: {client: bob, key: "49", value: "49", at: [n1, n3]}
  - expect: {messages: {type: install_snapshot, at_least: 1}}

  - heal: all
  - put: {key: e, value: E}
  - get: {key: c, value: C}
  - get: {key: e, value: E}
  - get: {key: "1", value: "1"}
