# 6.5840 TestRejoin3B. An isolated leader accepts commands that never reach a quorum. When it
# returns, the entries that the others have committed replace them.
# Fails with: conflicting_entry_kept
version: 1
name: rejoin
tags: [lab, raft, part_b, replication, partition]
points: [conflict.replaced]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {include: parts/check_one_leader.yml, with: {as: first}}
  - {name: the leader is isolated, disconnect: first}
  - {name: it accepts commands that it cannot commit, start: {target: first, count: 3}}
  - {name: the others commit another command at the same index, agree: {nodes: 2}}

  - {include: parts/check_one_leader.yml, with: {as: second}}
  - {name: the next leader is isolated, disconnect: second}
  - {name: the first leader returns, heal: first}
  - agree: {nodes: 2}

  - {name: all nodes are connected, heal: second}
  - agree: {nodes: 3}
