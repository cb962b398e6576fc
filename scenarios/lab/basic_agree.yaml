# 6.5840 TestBasicAgree3B. Three commands are committed at the indexes 1, 2 and 3. No node applies
# an index before its command was submitted.
# Fails with: entry_applied_twice
version: 1
name: basic agree
tags: [lab, raft, part_b, replication]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - expect: {applied: {log_index: 1, exactly: 0}}
  - agree: {nodes: 3, retry: false, log_index: 1}
  - expect: {applied: {log_index: 2, exactly: 0}}
  - agree: {nodes: 3, retry: false, log_index: 2}
  - expect: {applied: {log_index: 3, exactly: 0}}
  - agree: {nodes: 3, retry: false, log_index: 3}
