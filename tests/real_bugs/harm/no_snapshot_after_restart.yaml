# n1 restarts, and then has nothing to send to n3, whose copy it needs.
version: 1
name: no snapshot after restart
steps:
  - {fault: kill, target: n3}
  - put: {key: x, past_snapshot: true}
  - {fault: kill, target: [n1, n2]}
  - restart: [n1, n3]
  - put: {key: x}
