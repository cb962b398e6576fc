# 6.5840 TestLeaderFailure3B. Two nodes replace an isolated leader and commit. When the second
# leader is isolated too, no node commits a command.
# Fails with: follower_never_times_out
version: 1
name: leader failure
tags: [lab, raft, part_b, replication, partition]
points: [timeout.follower]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3, retry: false}
  - {include: parts/check_one_leader.yml, with: {as: first}}
  - {name: the leader is isolated, disconnect: first}
  - agree: {nodes: 2, retry: false}
  - sleep: 1s
  - agree: {nodes: 2, retry: false}

  - {include: parts/check_one_leader.yml, with: {as: second}}
  - {name: the next leader is isolated, disconnect: second}
  - start: {target: second, as: offer}
  - start: {target: {of: all, except: second}}
  - sleep: 2s
  - {name: the command is not committed, expect: {applied: {commands: offer, exactly: 0}}}
