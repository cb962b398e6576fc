# A solution of the lab restarts from its persister, and elects a new leader.
version: 1
name: lab
seed: 1
cluster: {nodes: 3}
workload: {clients: 1, rate: 10, keys: 1}
steps:
  - agree: {nodes: 3}
  - {fault: kill, id: down, target: leader}
  - agree: {nodes: 2}
  - restart: down
  - agree: {nodes: 3}
