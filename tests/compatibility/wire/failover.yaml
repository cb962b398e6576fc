# Elections and appends on the wire, for a server whose traffic is decoded.
version: 1
name: failover
seed: 1
cluster: {nodes: 3, kind: etcd}
workload: {clients: 2, rate: 10}
steps:
  - put: {key: before}
  - {fault: kill, target: leader, restart_after: 300ms}
  - put: {key: after}
