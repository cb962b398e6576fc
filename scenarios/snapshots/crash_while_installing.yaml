# n3 crashes between two chunks of a snapshot, and the same leader must go back to the first chunk.
# That transfer has to end before the second part, in which the sender crashes: a new leader starts
# over anyway, and would hide a leader that is stuck.
# Fails with: stuck_at_an_offset
version: 1
name: crash while installing
description: The follower installs a complete snapshot, whichever side crashed meanwhile.
tags: [snapshot, crash]
needs: [snapshot_threshold, snapshot_chunk_bytes, reads]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0, snapshot_chunk_bytes: 64}
steps:
  - elect: n1
  - {name: chunks are slow, fault: delay, latency: 15ms, messages: [install_snapshot]}
  - {fault: kill, target: n3}
  - agree: {nodes: 2, times: 12, value_size: 2000}
  - restart: n3
  - {name: the first chunks arrive, wait_for: {messages: {type: install_snapshot, at_least: 8}}, premise: true}
  - {name: the receiver crashes, fault: kill, target: n3}
  - {expect: {applied: {log_index: 10, exactly: 2}}, premise: true}
  - restart: n3
  - {name: the same leader must start over, get: {key: x, at: n3}}

  - {fault: kill, target: n3}
  - agree: {nodes: 2, times: 12, value_size: 2000}
  - mark: again
  - restart: n3
  - {wait_for: {messages: {type: install_snapshot, since: again, at_least: 8}}, premise: true}
  - {name: the sender crashes, fault: kill, target: n1}
  - {expect: {applied_index: {of: n3, at_most: 19}}, premise: true}
  - {name: the next leader sends its own snapshot, get: {key: x, at: n3}}
