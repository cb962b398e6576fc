# n2 cannot pass a read on. Later, its clients get each other's answers.
version: 1
name: unsent keeps place
steps:
  - elect: n1
  - put: {key: x}
  - put: {key: y}
  - {fault: kill, target: n1}
  - get: {client: early, key: x, at: n2, retry: false, may_fail: true}
  - get: {client: early, key: x, at: n2, retry: false, may_fail: true}
  - restart: n1
  - elect: n1
  - parallel:
      - get: {client: ann, key: x, at: n2, retry: false, may_fail: true}
      - get: {client: bob, key: y, at: n2, retry: false, may_fail: true}
