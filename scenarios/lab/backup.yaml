# 6.5840 TestBackup3B. Two leaders in a row leave 50 uncommitted entries on a minority. Each later
# leader must find the end of the common log quickly enough to commit within ten seconds.
# Fails with: conflicting_entry_kept
version: 1
name: backup
tags: [lab, raft, part_b, replication, partition]
points: [conflict.replaced]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - agree: {nodes: 5}
  - {include: parts/check_one_leader.yml, with: {as: first}}
  - {name: the leader keeps one follower, disconnect: [first+2, first+3, first+4]}
  - start: {target: first, count: 50}
  - sleep: 500ms

  - disconnect: [first, first+1]
  - {name: the other three take over, heal: [first+2, first+3, first+4]}
  - agree: {nodes: 3, times: 50}

  - {include: parts/check_one_leader.yml, with: {as: second}}
  - {mark: other, nodes: first+2}
  - {only_if: {role: leader, of: other}, mark: other, nodes: second+1}
  - {name: the second leader keeps one follower, disconnect: other}
  - start: {target: second, count: 50}
  - sleep: 500ms

  - disconnect: all
  - {name: the first two meet a node with the committed log, heal: [first, first+1, other]}
  - agree: {nodes: 3, times: 50}

  - heal: all
  - agree: {nodes: 5}
