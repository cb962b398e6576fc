# 6.5840 TestRPCBytes3B. A leader sends each command to each follower once: ten commands of 5,000
# bytes cost at most 200,000 bytes. The lower limit shows that the commands were counted.
# Fails with: heartbeats_resend_the_log
version: 1
name: rpc bytes
tags: [lab, raft, part_b, replication]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3, retry: false}
  - mark: before
  - agree: {nodes: 3, retry: false, times: 10, value_size: 5000, log_index: 2}
  - expect: {bytes: {kind: any, counted: sent, since: before, at_least: 100000, at_most: 200000}}
