# n1 has removed itself, and still answers a read after n2 has accepted a write.
version: 1
name: removed leader reads
cluster: {nodes: 2}
steps:
  - elect: n1
  - put: {key: x, value: old}
  - remove: {nodes: n1, wait: false}
  - sleep: 60ms
  - {fault: partition, isolate: n1, may_not_match: true}
  - put: {key: x, value: new, at: n2}
  - get: {client: bob, key: x, at: n1, retry: false, may_fail: true, timeout: 100ms}
  - heal: all
  - remove: n1
  - add: n1
