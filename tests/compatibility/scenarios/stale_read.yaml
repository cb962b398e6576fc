# Must fail: the leader's clock is far too slow for leases, so it serves stale reads.
version: 1
name: stale read
seed: 1
cluster: {nodes: 3, reads: lease, max_clock_drift: 10, election_timeout: {min: 150ms, max: 300ms}}
workload: {clients: 8, rate: 200, keys: 1, mix: {read: 60, append: 40}, reads_from: any, request_timeout: 50ms}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: clock, target: first, rate: 0.1}
  - sleep: 200ms
  - {fault: partition, isolate: first, duration: 1500ms}
  - sleep: 1500ms
