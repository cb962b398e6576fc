# 6.5840 TestBasic4A. In three rounds, one client works. Every append must be there once, in order.
# Unlike the lab's clients, these are limited to 60 operations per second, which keeps the evidence
# small.
# Fails with: match_index_is_next_index
version: 1
name: kv basic
tags: [lab, kv]
points: [election.won]
include: parts/kv.yml
cluster: {nodes: 5}
workload: {clients: 1, rate: 60}
steps:
  - include: parts/kv_work.yml
  - {clients: finish, timeout: 30s}
  - clients: read_all
  - name: two more rounds, which a server skips
    if_supported: true
    repeat:
      times: 2
      steps:
        - include: parts/kv_work.yml
        - {clients: finish, timeout: 30s}
        - clients: read_all
        - expect: {snapshot_bytes: {at_most: 0}}
