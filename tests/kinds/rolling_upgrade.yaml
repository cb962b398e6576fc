# Each node restarts as another kind, from the files of the old one, while clients work.
version: 1
name: rolling upgrade
cluster: {kind: squall-node, snapshot_threshold: 20, trailing_entries: 5}
workload: {}
steps:
  - for_each: all
    as: next
    steps:
      - sleep: 400ms
      - set: {target: next, kind: squall-raft}
      - {fault: terminate, target: next}
      - sleep: 400ms
      - restart: next
      - agree: {nodes: 3}
