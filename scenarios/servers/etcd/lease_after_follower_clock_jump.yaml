# SPDX-License-Identifier: Apache-2.0
# The control for lease_after_clock_jump.yaml: the same jump at a follower, which ends no lease.
version: 1
name: etcd lease after a clock jump of a follower
description: A follower's wall clock goes back a minute, and each lease ends in time.
tags: [etcd, clock, locks]
scaled_by: 1
cluster: {kind: etcd, nodes: 3, election_timeout: {min: 300ms, max: 600ms}}
time_limit: 3m
steps:
  - {include: parts/leases_and_a_clock_jump.yml, with: {jumper: first+1}}
workload: {type: locks, clients: 24, keys: 20, rate: 300, ttl: 1s, request_timeout: 1s}
