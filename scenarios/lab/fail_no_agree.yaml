# 6.5840 TestFailNoAgree3B. With three of five nodes isolated, the leader accepts a command and must
# not commit it. After the three have returned the cluster agrees, with or without that command.
# Fails with: quorum_of_half
version: 1
name: fail no agree
tags: [lab, raft, part_b, replication, partition]
needs: [accepted]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - agree: {nodes: 5, retry: false}
  - {include: parts/check_one_leader.yml, with: {as: first}}
  - {name: three followers are isolated, disconnect: [first+1, first+2, first+3]}
  - start: {target: first, accepted: true, as: lonely}
  - sleep: 2s
  - {name: the command is not committed, expect: {applied: {commands: lonely, exactly: 0}}}

  - {name: the three followers return, heal: all}
  - {include: parts/check_one_leader.yml, with: {as: second}}
  - start: {target: second, accepted: true}
  - agree: {nodes: 5}
