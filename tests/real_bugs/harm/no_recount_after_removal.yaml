# Bob's write waits for n2. It still hangs when n2 has been removed.
version: 1
name: no recount after removal
cluster: {nodes: 2}
steps:
  - elect: n1
  - {fault: kill, target: n2}
  - put: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 10ms
  - remove: {nodes: n2, timeout: 50ms, may_fail: true}
  - wait_for: {operation: {client: bob, is: ok}}
  - remove: n2
  - restart: n2
  - add: n2
