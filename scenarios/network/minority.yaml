# The largest minority of the voters is cut off, whoever is in it, and then the smallest majority is:
# both are the same partition with another name.
# Fails with: commit_waits_for_all
version: 1
name: minority
description: Exactly the three nodes of the majority apply a new entry. After the partition all five have it.
tags: [network, partition]
points: [commit.without_voter]
cluster: {nodes: 5}
steps:
  - agree: {nodes: 5}
  - {fault: partition, id: cut, shape: minority}
  - agree: {nodes: 3}
  - start: {target: leader, accepted: true, as: write2}
  - wait_for: {applied: {commands: write2, at_least: 3}}
  - sleep: 100ms
  - expect: {applied: {commands: write2, exactly: 3}}
  - heal: cut
  - agree: {nodes: 5}

  - {fault: partition, shape: majority}
  - agree: {nodes: 3}
  - start: {target: leader, accepted: true, as: write3}
  - wait_for: {applied: {commands: write3, at_least: 3}}
  - sleep: 100ms
  - expect: {applied: {commands: write3, exactly: 3}}
