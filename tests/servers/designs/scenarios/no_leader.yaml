# A client asks a node that knows no leader for a key that exists.
version: 1
name: no leader
cluster: {nodes: 3}
steps:
  - put: {key: x, value: a}
  - {fault: partition, isolate: n1}
  - {fault: kill, target: n1}
  - restart: n1
  - get: {key: x, at: n1, retry: false, may_fail: true}
  - {name: the nodes try to reach each other, sleep: 400ms}
