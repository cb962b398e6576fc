# A write that only two of four nodes have is acknowledged.
version: 1
name: half commits
cluster: {nodes: 4}
steps:
  - elect: n1
  - put: {key: x, value: old}
  - {fault: partition, groups: [[n1, n2]]}
  - put: {client: bob, key: x, value: new, at: n1, retry: false, may_fail: true, timeout: 50ms}
  - expect: {operation: {client: bob, is: failed}}
