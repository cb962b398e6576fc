# A leader that cannot commit accepts commands only up to max_uncommitted_bytes and refuses further
# ones. CheckQuorum is off, so it leads on without a quorum.
# Fails with: uncommitted_bytes_leak
version: 1
name: back pressure
description: The leader refuses commands while it cannot commit, and accepts them again once it can.
tags: [sessions, partition]
needs: [max_uncommitted_bytes]
cluster: {nodes: 3, check_quorum: false, max_uncommitted_bytes: 2000}
steps:
  - wait_for: {leader: stable, as: first}
  - start: {target: first, accepted: true}
  - {name: both followers are isolated, fault: partition, id: cut, isolate: first+1}
  - {fault: partition, id: other_cut, isolate: first+2}
  - {name: commands up to the limit, repeat: {times: 60, steps: [start: {target: first}]}}
  - {name: the next one is refused, start: {target: first, accepted: false}}
  - {name: one follower returns, heal: cut}
  - {name: the accepted commands are committed, wait_for: {applied: {log_index: 10, at_least: 2}}}
  - wait_for: {leader: one, as: now}
  - {name: the leader accepts commands again, put: {key: x, times: 3, at: now, retry: false}}
  - agree: {nodes: 2, timeout: 3s}
