# The leader crashes in the moment in which it sends entries to a follower. The network keeps that
# message, and delivers it after the crash, when another node leads a later term.
# Fails with: old_term_not_rejected
version: 1
name: crash at a message
description: A follower rejects the last words of a dead leader.
tags: [network, delay, crash]
points: [stale.append]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100}
deliver_stale: true
steps:
  - wait_for: {leader: stable, as: old}
  - {fault: delay, latency: 3s, src: old, dst: old+1, entries: some}
  - {when: {message: {src: old, dst: old+1, entries: some}}, fault: kill, target: old, premise: true}
  - agree: {nodes: 2}
  - name: the follower answers the dead leader, unless it needs a connection for that
    wait_for: {message: {src: old+1, dst: old, messages: [append_entries_reply]}, timeout: 3200ms, may_fail: true}
