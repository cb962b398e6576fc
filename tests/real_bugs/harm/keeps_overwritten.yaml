# n1 overwrites an entry, restarts, and serves the write that was never committed.
version: 1
name: keeps overwritten
steps:
  - elect: n1
  - put: {key: x, value: old}
  - {fault: partition, isolate: n1}
  - put: {client: bob, key: x, value: lost, at: n1, retry: false, may_fail: true, timeout: 20ms}
  - put: {key: y, at: [n2, n3]}
  - get: {key: x, at: [n2, n3]}
  - heal: all
  - sleep: 1s
  - {fault: kill, target: n1}
  - restart: n1
  - put: {key: y}
  - sleep: 500ms
  - transfer: n1
  - get: {key: x, value: old}
