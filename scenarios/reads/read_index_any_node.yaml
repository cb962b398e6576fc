# Clients read from any node. A follower asks the leader for its commit index, applies the log up to
# it, and answers from its own state. The leader crashes meanwhile.
# Fails with: follower_reads_locally, read_does_not_wait_for_apply
version: 1
name: read index from any node
description: Followers answer reads, also during a change of leader, and no read is stale.
tags: [reads]
needs: [reads]
cluster: {nodes: 3, reads: read_index}
workload: {clients: 6, rate: 200, reads_from: any, mix: {read: 70, append: 20, cas: 10}}
steps:
  - wait_for: {leader: stable}
  - {name: followers ask the leader, fault: delay, id: asked, latency: 2ms, messages: [read_index], duration: 4s}
  - {name: one of them lags behind the read index, fault: delay, latency: 20ms, dst: follower, messages: [append_entries], duration: 2s}
  - sleep: 2s
  - expect: {acknowledged: {by: followers, since: asked, at_least: 60}}
  - {name: the leader crashes, fault: kill, id: down, target: leader, restart_after: 500ms}
  - sleep: 2s
  - expect: {acknowledged: {by: all, since: down, at_least: 60}}
