# The only node loses power just after it has acknowledged a write.
version: 1
name: sole voter answers first
cluster: {nodes: 1}
steps:
  - put: {key: x, value: new}
  - {fault: power_loss, target: n1, loses: all}
  - restart: n1
  - get: {key: x, value: new}
