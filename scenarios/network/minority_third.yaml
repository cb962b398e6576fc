# The most nodes that are fewer than a third are cut off: two of seven.
# Five voters are left, one more than a majority, so the cluster goes on at once.
# Fails with: commit_waits_for_all
version: 1
name: minority third
description: Exactly the five other nodes apply a new entry. After the partition all seven have it.
tags: [network, partition]
needs: [many_voters]
points: [commit.without_voter]
cluster: {nodes: 7}
steps:
  - agree: {nodes: 7}
  - {fault: partition, id: cut, shape: minority_third}
  - agree: {nodes: 5}
  - start: {target: leader, accepted: true, as: write2}
  - wait_for: {applied: {commands: write2, at_least: 5}}
  - sleep: 100ms
  - expect: {applied: {commands: write2, exactly: 5}}
  - heal: cut
  - agree: {nodes: 7}
