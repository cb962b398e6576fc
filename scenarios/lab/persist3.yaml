# 6.5840 TestPersist33C. The leader and one follower commit a command and crash. The leader restarts
# beside the node that missed the command, and must still have it.
# Fails with: log_not_persisted
version: 1
name: persist3
tags: [lab, raft, part_c, persistence, kill]
points: [restart.log]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {include: parts/check_one_leader.yml, with: {as: first}}
  - disconnect: first+2
  - agree: {nodes: 2}

  - {fault: kill, target: [first, first+1]}
  - heal: first+2
  - restart: first
  - agree: {nodes: 2}

  - restart: first+1
  - agree: {nodes: 3}
