# 6.5840 TestUnreliable4A. In three rounds, 5 clients work over the unreliable network. Every append
# must be there once, in order. Unlike the lab's clients, these are limited to 150 operations per
# second, which keeps the evidence small.
# Fails with: retry_executed_again
version: 1
name: kv unreliable
tags: [lab, kv, unreliable]
include: parts/kv.yml
cluster: {nodes: 5}
workload: {clients: 5, rate: 150}
steps:
  - {fault: unreliable}
  - repeat:
      times: 3
      steps:
        - include: parts/kv_work.yml
        - {clients: finish, timeout: 30s}
        - clients: read_all
        - expect: {snapshot_bytes: {at_most: 0}}
