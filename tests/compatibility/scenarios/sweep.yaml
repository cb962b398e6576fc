# A few disk operations, for `squall sweep`.
version: 1
name: sweep
seed: 1
cluster: {nodes: 1}
steps:
  - put: {key: x, value: a}
