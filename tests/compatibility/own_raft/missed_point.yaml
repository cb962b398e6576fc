# No step brings about its point.
version: 1
name: missed point
seed: 1
points: [vote.after_restart]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
