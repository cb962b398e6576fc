# 6.5840 TestReliableChurn3C. Three clients submit commands on the reliable network while nodes are
# isolated, killed and restarted. The check acknowledged_writes_survive asserts what the lab does:
# every command that a client saw committed is in the final log.
# Fails with: log_not_persisted
version: 1
name: reliable churn
tags: [lab, raft, part_c, persistence, kill, partition]
points: [restart.log]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - include: parts/churn.yml
