# The most nodes that are fewer than a third are cut off: two of seven.
# Five voters are left, one more than a majority, so the cluster goes on at once.
# Fails with: commit_waits_for_all
version: 1
name: minority third
description: Exactly the five other nodes apply a new entry. After the partition all seven have it.
tags: [network, partition]
cluster: {nodes: 7, noop_on_election: false, reads: log}
steps:
  - agree: {nodes: 7, log_index: 1}
  - {fault: partition, id: cut, shape: minority_third}
  - agree: {nodes: 5, log_index: 2}
  - expect: {applied: {log_index: 2, exactly: 5}}
  - heal: cut
  - wait_for: {applied: {log_index: 2, exactly: 7}}
