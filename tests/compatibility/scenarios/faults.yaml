# Every fault of the first release, and snapshots.
version: 1
name: faults
seed: 1
cluster: {nodes: 3, snapshot_threshold: 20, trailing_entries: 2, reads: read_index}
workload: {clients: 2, rate: 30, keys: 2}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: delay, latency: 2ms, jitter: 1ms, duration: 300ms}
  - {fault: delay, latency: 1ms, messages: [append_entries], duration: 300ms}
  - {fault: loss, percent: 30, duration: 200ms, may_not_match: true}
  - {fault: slow, target: first+1, per_event: 1ms, duration: 200ms}
  - {fault: clock, target: first+2, jump: 1s, duration: 200ms}
  - sleep: 400ms
  - {fault: pause, target: first+2, duration: 100ms}
  - sleep: 200ms
  - {fault: kill, id: down, target: follower}
  - agree: {nodes: 2, times: 25}
  - restart: down
  - wait_for: {snapshot: {of: down, log_index: 20}}
  - {fault: partition, isolate: leader, duration: 600ms}
  - sleep: 800ms
  - agree: {nodes: 3}
