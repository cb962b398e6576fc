# SPDX-License-Identifier: Apache-2.0
# Documented behaviour: a transaction takes effect "at least once". A follower executes those that it
# has forwarded again if it does not learn that they were committed, as in write_twice.yaml. The run
# passes, and counts the copies. With `--kind ovsdb` there are none.
version: 1
name: ovsdb add twice
description: How many elements are added twice when the leader's answers are lost.
tags: [ovsdb, workload, set, crash]
scaled_by: 1
cluster: {kind: "ovsdb:ADDS=plain", nodes: 3, election_timeout: {min: 1s, max: 2s}}
workload: {type: set, clients: 12, rate: 50, keys: 1, request_timeout: 1s}
steps:
  - wait_for: {leader: stable, as: old, timeout: 20s}
  - sleep: 1s
  - {fault: partition, links: [[old, old+1]]}
  - sleep: 700ms
  - {fault: kill, target: old}
  - {fault: partition, id: waiting, isolate: old+1, may_not_match: true}
  - sleep: 3s
  - heal: waiting
  - wait_for: {leader: one, is_not: old, timeout: 20s}
  - sleep: 2s
finish: {timeout: 30s}
