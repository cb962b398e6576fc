# All nodes are killed in the middle of transactions.
# Half a transaction would show as a cycle, or as an append that nobody sees.
# Fails with the plant: aborted_read
version: 1
name: blackbox transactions crashes
description: A transaction survives a crash whole, or not at all.
tags: [blackbox, workload, transactions, crash]
include: parts/cluster.yml
cluster: {kind: etcd}  # --kind replaces it
workload: {type: transactions, keys: 3}
steps:
  - include: parts/served.yml
  - repeat:
      times: 2
      steps:
        - sleep: 300ms
        - {fault: kill, target: all, restart_after: 100ms}
        - include: parts/served.yml
