# SPDX-License-Identifier: Apache-2.0
# Seen in NATS 2.9.10, without any fault. A client scales a stream down, and then removes a peer.
version: 1
name: nats overlapping changes
description: The leader of a stream proposes a membership change before the previous one is committed.
tags: [nats, known_bug, membership]
scaled_by: 1
cluster: {kind: nats, nodes: 3, election_timeout: {min: 3s, max: 6s}}
workload:
  type: queue
  clients: 3
  rate: 30
  keys: 3
  ttl: 6s
  request_timeout: 3s
  give_up_after: 6s
  administration: {remove_peer: 10}
steps:
  - sleep: 30s  # only some removals overlap
finish: {timeout: 30s}
time_limit: 600s
