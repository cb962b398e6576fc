# 6.5840 TestPersist13C. All nodes restart, then the leader, then an isolated leader, then an
# isolated follower. Each finds its log on its disk, and the cluster agrees after each restart.
# Fails with: log_not_persisted
version: 1
name: persist1
tags: [lab, raft, part_c, persistence, kill]
points: [restart.log]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {fault: kill, target: all}
  - restart: all
  - agree: {nodes: 3}

  - {include: parts/check_one_leader.yml, with: {as: first}}
  - {fault: kill, target: first}
  - restart: first
  - agree: {nodes: 3}

  - {include: parts/check_one_leader.yml, with: {as: second}}
  - disconnect: second
  - agree: {nodes: 2}
  - {fault: kill, target: second}
  - restart: second
  - heal: second
  - wait_for: {applied: {log_index: 4, at_least: 3}, timeout: 30s}

  - {include: parts/check_one_leader.yml, with: {as: third}}
  - disconnect: third+1
  - agree: {nodes: 2}
  - {fault: kill, target: third+1}
  - restart: third+1
  - heal: third+1
  - agree: {nodes: 3}
