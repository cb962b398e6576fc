# One round of trailing_zero.yaml.
- {fault: partition, isolate: follower, duration: 300ms}
- sleep: 500ms
- {fault: kill, target: leader, restart_after: 200ms}
- sleep: 500ms
- {fault: kill, target: follower, restart_after: 200ms}
- sleep: 500ms
- wait_for: {leader: stable}
