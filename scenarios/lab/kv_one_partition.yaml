# 6.5840 TestOnePartition4A. The majority serves its clerk. The minority, which has the old leader,
# answers neither a put nor a get until the partition heals.
# Fails with: quorum_of_half
version: 1
name: kv one partition
tags: [lab, kv, partition]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - put: {key: "1", value: "13"}
  - {mark: small, nodes: [leader, leader+1]}
  - {mark: large, nodes: {of: all, except: small}}
  - {fault: partition, groups: [small]}
  - {name: progress in the majority, put: {client: ann, key: "1", value: "14", at: large}}
  - get: {client: ann, key: "1", value: "14", at: large}

  - put: {client: bob, key: "1", value: "15", at: small, wait: false, timeout: 60s}
  - get: {client: eve, key: "1", at: small, wait: false, timeout: 60s}
  - sleep: 1s
  - {name: no progress in the minority, expect: {operation: {client: bob, is: open}}}
  - expect: {operation: {client: eve, is: open}}
  - get: {client: ann, key: "1", value: "14", at: large}
  - put: {client: ann, key: "1", value: "16", at: large}
  - get: {client: ann, key: "1", value: "16", at: large}

  - heal: all
  - resend: {client: bob, at: all}
  - resend: {client: eve, at: all}
  - sleep: 1s
  - wait_for: {operation: {client: bob, is: ok}, timeout: 3s}
  - wait_for: {operation: {client: eve, is: ok}, timeout: 3s}
  - get: {key: "1", value: "15"}
