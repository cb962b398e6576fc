# SPDX-License-Identifier: Apache-2.0
# https://github.com/etcd-io/etcd/issues/12291, in Debian 12's etcd 3.4.23.
# The leader notes the end of each lease as a wall time. A lease from before the jump therefore ends
# only when the wall clock has caught up.
version: 1
name: etcd lease after a clock jump
description: The leader's wall clock goes back a minute, and a lease of seconds lasts so much longer.
tags: [etcd, known_bug, clock, locks]
scaled_by: 1
cluster: {kind: etcd, nodes: 3, election_timeout: {min: 300ms, max: 600ms}}
time_limit: 3m
steps:
  - {include: parts/leases_and_a_clock_jump.yml, with: {jumper: first}}
workload: {type: locks, clients: 24, keys: 20, rate: 300, ttl: 1s, request_timeout: 1s}
