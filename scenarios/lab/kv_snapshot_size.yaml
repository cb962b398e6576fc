# 6.5840 TestSnapshotSize4B. After 800 operations on one key, a log has at most 8,000 bytes and a
# snapshot at most 500: the state does not grow with the number of requests.
# Fails with: log_never_compacted
version: 1
name: kv snapshot size
tags: [lab, kv, snapshots]
needs: [snapshot_threshold]
include: parts/raft.yml
cluster: {nodes: 3, snapshot_threshold: 14}
steps:
  - repeat:
      times: 200
      steps:
        - put: {key: x, value: "0"}
        - get: {key: x, value: "0"}
        - put: {key: x, value: "1"}
        - get: {key: x, value: "1"}
  - expect: {log_bytes: {at_most: 8000}}
  - expect: {snapshot_bytes: {at_least: 1, at_most: 500}}
