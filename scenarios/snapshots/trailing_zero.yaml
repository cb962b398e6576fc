# A node takes a snapshot every five entries and keeps no entry before it, so a follower that misses
# a few entries needs a snapshot. Nodes crash and are isolated meanwhile.
# Fails with: installed_state_not_loaded
version: 1
name: trailing zero
description: Nodes take, send, install and restart from snapshots all the time, and agree at the end.
tags: [snapshot, crash, partition]
needs: [snapshot_threshold]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 5, trailing_entries: 0}
workload: {clients: 4, rate: 80, mix: {append: 60, read: 20, cas: 20}}
steps:
  - wait_for: {leader: stable}
  - {name: snapshots are slow, fault: delay, latency: 1ms, messages: [install_snapshot], duration: 6s}
  - {fault: kill, target: n3}
  - agree: {nodes: 1, times: 12}
  - put: {key: filler, past_snapshot: true}
  - sleep: 300ms
  - {name: a server may keep old entries in memory, fault: kill, target: [n1, n2]}
  - restart: all
  - wait_for: {leader: stable}
  - include: parts/trailing_zero_round.yml
  - name: the other rounds, which a server skips
    if_supported: true
    serial:
      - include: ../parts/not_on_a_server.yml
      - repeat: {times: 2, steps: [include: parts/trailing_zero_round.yml]}
