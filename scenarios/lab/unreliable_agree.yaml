# 6.5840 TestUnreliableAgree3C. Five clients commit 49 commands each on the unreliable network.
# Unlike in the lab, each client waits for its own last command, and the network stays unreliable
# until all five are done, or for 30 s after their first commands. The lab allows ten seconds for each
# command, but Raft owes no commit until the network has healed.
# Fails with: match_index_from_own_log
version: 1
name: unreliable agree
tags: [lab, raft, part_c, replication, unreliable]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - {fault: unreliable}
  - {agree: {nodes: 1, parallel: 5, timeout: 30s}, premise: true}
  - race:
      - agree: {nodes: 1, times: 48, parallel: 5, timeout: 60s}
      - sleep: 30s
  - heal: all
  - agree: {nodes: 5}
