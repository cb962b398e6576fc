# Every third message arrives twice, and the copy 40 ms after the original. A vote must not count
# twice, and an old AppendEntries must not remove entries that came after it.
# Fails with: entries_appended_twice
version: 1
name: everything twice
description: Copies of old messages change nothing.
tags: [network, duplicate]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: duplicate, id: copies, percent: 33, latency: 40ms}
  - {name: an election with copies of votes, fault: kill, target: first, restart_after: 200ms}
  - sleep: 3s
  - {wait_for: {affected: {by: copies, at_least: 50}, timeout: 20s}, premise: true}
  - {fault: duplicate, percent: 100, messages: [timeout_now]}
  - transfer: follower
  - {name: one TimeoutNow arrived twice, expect: {messages: {type: timeout_now, at_least: 2}}, premise: true}
