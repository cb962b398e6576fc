# The answer to a read comes after n2 has given up, and passes for that of the next one.
version: 1
name: pools late line
steps:
  - elect: n1
  - put: {key: x}
  - put: {key: y}
  - get: {key: x, at: n2}
  - {fault: pause, id: still, target: n1}
  - get: {client: early, key: x, at: n2, retry: false, may_fail: true, timeout: 1s}
  - heal: still
  - elect: n1
  - get: {key: y, at: n2}
