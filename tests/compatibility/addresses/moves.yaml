# Two nodes swap addresses. Then all get new ones, while their names still resolve to the old ones.
version: 1
name: moves
seed: 1
cluster: {nodes: 3}
workload: {rate: 10, remote_drivers: true}
finish: {timeout: 5s}
steps:
  - {fault: resolver, target: n1, lookups: fail, duration: 200ms, may_not_match: true}
  - {fault: kill, target: [n2, n3], address: swapped, restart_after: 0ms}
  - sleep: 1s
  - {fault: dns, target: all, record: stale, duration: 900ms}
  - {fault: kill, target: all, address: new, restart_after: 0ms}
  - sleep: 1s
