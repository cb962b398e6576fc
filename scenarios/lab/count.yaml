# 6.5840 TestCount3B. An election costs at most 30 RPCs, twelve commands at most 42, and an idle
# second at most 60. An RPC is a request that was delivered. The lab waits for the first eleven
# commands; this file waits for all.
# Fails with: too_many_heartbeats
version: 1
name: count
tags: [lab, raft, part_b, replication]
needs: [first_election]
include: parts/raft.yml
cluster: {nodes: 3}
steps:
  - include: parts/check_one_leader.yml
  - expect: {messages: {at_least: 1, at_most: 30}}

  - attempts: 5
    interval: 3s
    steps:
      - {include: parts/check_one_leader.yml, with: {as: first}}
      - mark: before
      - start: {target: first, count: 12, accepted: true, as: burst}
      - wait_for: {applied: {commands: burst, at_least: 3}, timeout: 10s, may_fail: true}
      - expect: {term_unchanged: first}
  - expect: {applied: {commands: burst, at_least: 3}}
  - expect: {messages: {since: before, at_most: 42}}

  - mark: idle
  - sleep: 1s
  - expect: {messages: {since: idle, at_most: 60}}
