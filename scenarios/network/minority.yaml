# The largest minority of the voters is cut off, whoever is in it, and then the smallest majority is:
# both are the same partition with another name. Terms without no-ops keep the indexes predictable.
# Fails with: commit_waits_for_all
version: 1
name: minority
description: Exactly the three nodes of the majority apply a new entry. After the partition all five have it.
tags: [network, partition]
cluster: {nodes: 5, noop_on_election: false, reads: log}
steps:
  - agree: {nodes: 5, log_index: 1}
  - {fault: partition, id: cut, shape: minority}
  - agree: {nodes: 3, log_index: 2}
  - expect: {applied: {log_index: 2, exactly: 3}}
  - heal: cut
  - wait_for: {applied: {log_index: 2, exactly: 5}}

  - {fault: partition, shape: majority}
  - agree: {nodes: 3, log_index: 3}
  - expect: {applied: {log_index: 3, exactly: 3}}
