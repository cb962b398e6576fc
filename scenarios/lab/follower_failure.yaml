# 6.5840 TestFollowerFailure3B. A leader commits with one of its two followers. Without both it
# still accepts a command, and must not commit it.
# Fails with: match_index_is_next_index
version: 1
name: follower failure
tags: [lab, raft, part_b, replication, partition]
needs: [accepted]
points: [commit.without_voter]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3, retry: false}
  - {include: parts/check_one_leader.yml, with: {as: first}}
  - {name: one follower is isolated, disconnect: first+1}
  - agree: {nodes: 2, retry: false}
  - sleep: 1s
  - agree: {nodes: 2, retry: false}

  - {include: parts/check_one_leader.yml, with: {as: second}}
  - {name: both followers are isolated, disconnect: [second+1, second+2]}
  - start: {target: second, accepted: true, as: lonely}
  - sleep: 2s
  - {name: the command is not committed, expect: {applied: {commands: lonely, exactly: 0}}}
