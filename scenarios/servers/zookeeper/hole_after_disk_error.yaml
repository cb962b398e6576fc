# SPDX-License-Identifier: Apache-2.0
# ZOOKEEPER-4882: a follower whose log write failed rejoins from its state in memory. Its log then
# has a hole, and a restart loses the writes in it.
version: 1
name: zookeeper hole after disk error
description: A follower that restarts some time after a brief disk error lacks acknowledged writes.
tags: [zookeeper, known_bug, disk]
scaled_by: 1
time_limit: 15m
cluster: {kind: zookeeper, nodes: 3}
workload: {type: set, clients: 2, rate: 15}
steps:
  - sleep: 1s
  - {fault: disk_error, target: follower, id: failing, calls: write, file: "log.*", duration: 1s}
  - sleep: 4s
  - {fault: kill, target: failing, restart_after: 100ms, may_not_match: true}
  - sleep: 4s
finish: {timeout: 30s}
