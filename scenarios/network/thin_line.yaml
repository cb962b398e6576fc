# The leader's links carry 40 kB per second each, and clients write more than that. Messages wait in
# the queues, and some are lost there; heartbeats wait behind entries.
# Fails with: match_index_from_own_log
version: 1
name: thin line
description: An overloaded network delays commits, but loses none.
tags: [network, bandwidth]
other_sizes: [5]
cluster: {nodes: 3, election_timeout: {min: 500ms, max: 1s}, heartbeat_interval: 100ms}
workload: {clients: 8, rate: 200, value_size: 500, mix: {put: 90, read: 10}}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: bandwidth, id: thin, bytes_per_second: 40000, queue_bytes: 20000, src: first}
  - sleep: 3s
  - {name: a free network carries 600, expect: {acknowledged: {by: all, since: thin, at_most: 350}}, premise: true}
  - {wait_for: {affected: {by: thin, at_least: 50}, timeout: 20s}, premise: true}
