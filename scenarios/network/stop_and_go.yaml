# Each link blocks for 60 ms and then delivers everything at once, again and again. A node gets
# nothing for a while, and then several heartbeats, entries and acknowledgements in one moment.
# Fails with: match_index_from_own_log
version: 1
name: stop and go
description: Bursts of old and new messages do no harm.
tags: [network, clog]
other_sizes: [5]
cluster: {nodes: 3}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable}
  - {fault: clog, id: jam, stall: 60ms}
  - sleep: 3s
  - {name: a free network carries 450, expect: {acknowledged: {by: all, since: jam, at_most: 300}}, premise: true}
  - {wait_for: {affected: {by: jam, at_least: 100}, timeout: 20s}, premise: true}
