# Bob's write takes effect without an answer, and another client overwrites it. Whatever has happened
# to the node that gets his retry, it must not write again.
# Fails with: sessions_not_restored, in a_snapshot-a_survivor
version: 1
name: retries
description: The retry succeeds, and the later value stays.
tags: [sessions, combination]
cluster: {nodes: 3}
parts:
  after:
    a_failover: {}
    a_restart:
      steps:
        - {fault: kill, target: others}
        - restart: others
    a_snapshot:
      needs: [snapshot_threshold]
      tags: [snapshots]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      steps:
        - put: {key: filler, past_snapshot: true, at: others}
        - {name: a server may compact only now and then, sleep: 300ms}
        - {fault: kill, target: others}
        - restart: others
  at:
    a_survivor: {}
    the_old_leader:
      steps:
        - restart: first
        - agree: {nodes: 3}
        - {elect: {node: first}, premise: true}
steps:
  - wait_for: {leader: stable, as: first}
  - agree: {nodes: 3}
  - {mark: others, nodes: {of: all, except: first}}
  - {name: the leader has its answers, sleep: 10ms}
  - {fault: hold, dst: first, messages: [append_entries_reply], entries: some, may_not_match: true}
  - put: {client: bob, key: x, value: once, at: first, wait: false, timeout: 1m}
  - {wait_for: {entry: {client: bob, in: all}}, premise: true}
  - {fault: kill, target: first}
  - {get: {key: x, value: once, at: others}, premise: true}
  - put: {key: x, value: later, at: others}
  - heal: all
  - $after
  - $at
  - {unless: {operation: {client: bob, is: ok}}, resend: {client: bob, at: up}}
  - wait_for: {operation: {client: bob, is: ok}, timeout: 10s}
  - get: {key: x}
