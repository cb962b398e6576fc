# One leader is cut off from its followers, the next one is killed. The run for story.md: each
# node has an election timeout of its own, so that the same node wins again after small changes.
version: 1
name: story
cluster:
  nodes: 3
  node_settings:
    n1: {election_timeout: 180ms}
    n2: {election_timeout: 240ms}
    n3: {election_timeout: 300ms}
workload: {clients: 2, rate: 20, keys: 2, mix: {append: 60, read: 40}}
steps:
  - wait_for: {leader: stable}
  - {fault: partition, id: cut, isolate: leader, duration: 600ms}
  - sleep: 800ms
  - {fault: delay, id: slow, latency: 30ms, duration: 200ms}
  - sleep: 200ms
  - {fault: kill, target: leader, restart_after: 500ms}
  - sleep: 800ms
