# SPDX-License-Identifier: Apache-2.0
# Each stream has a Raft group of its own, so the fault must name its queue.
version: 1
name: nats queue leader
description: The leader of one queue dies, and that queue serves again within 20 s.
tags: [nats]
scaled_by: 1
cluster: {kind: nats, nodes: 3}
workload: {type: queue, keys: 2, rate: 10}
thresholds: {availability_gap: ["max < 20s for q1"]}
finish: {timeout: 60s}
steps:
  - sleep: 3s
  - {fault: kill, target: {leader_of: q1}}
  - sleep: 25s
