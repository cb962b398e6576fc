# MIT 6.824's advice on locking warns that much can happen between a request and its reply. Sixteen
# clients keep many AppendEntries in flight, and messages overtake each other. A handler that
# assigns a late value, and does not compare it first, moves an index back.
# Fails with: match_index_from_own_log
version: 1
name: concurrent requests
description: matchIndex and commitIndex never decrease.
tags: [guide, replication, reorder]
other_sizes: [3]
cluster: {nodes: 5, profile: figure2, election_timeout: {min: 300ms, max: 600ms}}
workload: {clients: 16, rate: 200}
steps:
  - wait_for: {leader: stable}
  - {fault: delay, id: shuffled, latency: 15ms, jitter: 15ms}
  - sleep: 1500ms
  - repeat: {duration: 10s, steps: [sleep: 100ms], until: {acknowledged: {by: all, since: shuffled, at_least: 50}}}
  - {expect: {acknowledged: {by: all, since: shuffled, at_least: 50}}, premise: true}
