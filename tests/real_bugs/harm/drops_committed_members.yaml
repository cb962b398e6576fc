# n1 restarts with two changes in its log, and crashes on a snapshot that conflicts after them.
version: 1
name: drops committed members
cluster: {nodes: 4}
steps:
  - elect: n1
  - remove: n4
  - put: {key: x, near_snapshot: true}
  - {fault: loss, percent: 100, src: n1}
  - remove: {nodes: n3, timeout: 30ms, may_fail: true}
  - start: {target: n1, count: 6, wait: false}
  - sleep: 20ms
  - {fault: kill, target: n1}
  - put: {key: x, times: 5}
  - heal: all
  - restart: n1
  - sleep: 1s
