# The Raft groups of NATS on the wire: those of its metadata, its streams and their consumers.
version: 1
name: groups
seed: 1
scaled_by: 1
cluster: {nodes: 3, kind: nats}
workload: {type: queue, clients: 2, rate: 10, keys: 1}
steps: [sleep: 2s]
