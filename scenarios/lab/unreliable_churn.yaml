# 6.5840 TestUnreliableChurn3C. Three clients submit commands on the unreliable network while nodes
# are isolated, killed and restarted. The check acknowledged_writes_survive asserts what the lab
# does: every command that a client saw committed is in the final log.
# Fails with: match_index_from_own_log
version: 1
name: unreliable churn
tags: [lab, raft, part_c, persistence, kill, partition, unreliable]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - {fault: unreliable}
  - include: parts/churn.yml
