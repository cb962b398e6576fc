# 6.5840 TestFailAgree3B. Two nodes commit while a follower is isolated. The follower returns, in
# the profile figure2 with a higher term, and catches up.
# Fails with: commit_waits_for_all
version: 1
name: fail agree
tags: [lab, raft, part_b, replication, partition]
points: [commit.without_voter, retry.catch_up]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3, retry: false}
  - {include: parts/check_one_leader.yml, with: {as: first}}
  - {name: a follower is isolated, disconnect: first+1}
  - agree: {nodes: 2, retry: false, times: 2}
  - sleep: 1s
  - agree: {nodes: 2, retry: false, times: 2}

  - {name: the follower returns, heal: first+1}
  - agree: {nodes: 3}
  - sleep: 1s
  - agree: {nodes: 3}
