# Messages with every fate, a restart and snapshots: everything that the page and the exports show.
version: 1
name: stormy </script><!-- <img src=x>
cluster: {nodes: 5, snapshot_threshold: 20, trailing_entries: 0}
workload: {clients: 3, rate: 30, keys: 2}
steps:
  - wait_for: {leader: stable}
  - {fault: duplicate, percent: 50, latency: 40ms, duration: 200ms}
  - sleep: 300ms
  - {fault: hold, dst: follower, duration: 120ms}
  - sleep: 200ms
  - {fault: delay, latency: 30ms, duration: 200ms}
  - sleep: 300ms
  - {fault: corrupt, percent: 30, duration: 100ms}
  - sleep: 200ms
  - {fault: partition, id: cut, isolate: leader, duration: 700ms}
  - sleep: 1s
  - {fault: kill, target: leader, restart_after: 500ms}
  - sleep: 1s
