# n3 is a term ahead and lacks a write. Once the leader has crashed, nobody is elected.
version: 1
name: drops lower terms
steps:
  - elect: n1
  - agree: {nodes: 3}
  - sleep: 10ms
  - {fault: loss, percent: 100, src: n3}
  - transfer: {to: n3, timeout: 50ms, may_fail: true}
  - {fault: partition, isolate: n3, may_not_match: true}
  - {fault: kill, target: n3, machine: down}
  - restart: n3
  - put: {key: x}
  - {fault: kill, target: n1}
  - heal: all
  - put: {key: x}
