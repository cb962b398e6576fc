# No node is elected after the leader has crashed.
version: 1
name: never forgets leader
steps:
  - put: {key: x}
  - {fault: kill, target: leader}
  - put: {key: x}
