# 6.5840 TestConcurrentStarts3B. A leader gets five commands at once, and all nodes apply all five.
# The lab tries again, up to five times, if the term changes meanwhile.
# Fails with: match_index_is_next_index
version: 1
name: concurrent starts
tags: [lab, raft, part_b, replication]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - attempts: 5
    interval: 3s
    steps:
      - {include: parts/check_one_leader.yml, with: {as: first}}
      - start: {target: first, accepted: true}
      - start: {target: first, count: 5, accepted: true, as: five}
      - wait_for: {applied: {commands: five, at_least: 3}, timeout: 10s, may_fail: true}
      - expect: {term_unchanged: first}
  - expect: {applied: {commands: five, at_least: 3}}
