# Each change that the toy server can make to a queue.
version: 1
name: administration
seed: 1
cluster: {nodes: 3}
workload: {type: queue, clients: 4, rate: 80, keys: 2, ttl: 300ms, administration: {trim: 5, purge: 3, delete: 3}}
steps: [sleep: 2s]
