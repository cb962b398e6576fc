# 6.5840 TestUnreliableOneKey4A. Five clients append ten times each to one key over the unreliable
# network. Every append must be there once, and in the order of its client.
# Fails with: retry_executed_again
version: 1
name: kv unreliable one key
tags: [lab, kv, unreliable]
needs: [retries]
include: parts/kv.yml
cluster: {nodes: 3}
workload: {clients: 5, operations: 10, rate: 0, private_keys: false, keys: 1, mix: {append: 1}}
steps:
  - {fault: unreliable}
  - {clients: finish, timeout: 60s}
  - clients: read_all
