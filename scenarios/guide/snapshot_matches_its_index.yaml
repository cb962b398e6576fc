# A snapshot must hold the state after exactly the index that it names (Students' Guide, on log
# compaction). One follower receives entries in bursts, so it takes snapshots while commitIndex is
# ahead of lastApplied.
# Fails with: snapshot_at_commit_index
version: 1
name: snapshot matches its index
description: All nodes have the same state after they restart from their snapshots.
tags: [guide, snapshot]
needs: [snapshot_threshold]
points: [snapshot.restart]
cluster: {nodes: 3, snapshot_threshold: 3}
workload: {clients: 8, rate: 200, keys: 2, reads_from: any, mix: {append: 80, read: 20}}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: clog, stall: 30ms, dst: first+1}
  - {fault: slow_disk, target: first+1, calls: sync, latency: 20ms, duration: 700ms, if_supported: true}
  - sleep: 700ms
  - {name: a server shows its snapshot only by sending it, fault: kill, target: first+2}
  - {put: {key: filler, past_snapshot: true, timeout: 20s}, premise: true}
  - {fault: kill, target: all}
  - restart: all
  - wait_for: {leader: stable}
