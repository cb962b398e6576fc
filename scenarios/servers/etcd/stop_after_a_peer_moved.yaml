# SPDX-License-Identifier: Apache-2.0
# Every four seconds a leader asks its peers for their versions, on pooled connections and without a timeout.
version: 1
name: etcd stop after a peer moved
description: A follower returns at a new address. The leader then hangs in its shutdown, on a request to the old one.
tags: [etcd, known_bug]
seed: 1
scaled_by: 1
cluster: {kind: "etcd:PEERS=names", nodes: 3}
steps:
  - wait_for: {leader: stable, as: asking}
  - sleep: 5s
  - {fault: kill, target: follower, address: new, restart_after: 0ms}
  - sleep: 5s
  - {fault: terminate, target: asking, restart_after: 0ms}
