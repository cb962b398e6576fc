# Twelve clients use a store that keeps three sessions. Every replica expires the same session, the
# one that was silent longest. A client whose session has expired gets an error and starts a new
# one.
# Fails with: expired_session_starts_anew
version: 1
name: session expiry
description: Every client continues, no retry takes effect twice, and all replicas have the same state.
tags: [sessions, crash]
cluster: {nodes: 3, max_sessions: 3, snapshot_threshold: 60, trailing_entries: 0}
workload: {clients: 12, rate: 200, keys: 4, mix: {append: 60, cas: 20, read: 20}, request_timeout: 200ms}
steps:
  - wait_for: {leader: stable}
  - {name: replies are lost, fault: loss, id: lossy, percent: 10, duration: 2s}
  - sleep: 1s
  - {name: the leader crashes, fault: kill, id: down, target: leader, restart_after: 300ms}
  - sleep: 2s
  - {name: clients received the error, expect: {errors: {type: expired, at_least: 5}}}
  - expect: {acknowledged: {by: all, since: down, at_least: 60}}
