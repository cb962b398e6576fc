# The removal of n4 is acknowledged. The next leader takes n4 back, and needs it for a quorum.
version: 1
name: undoes open change
cluster: {nodes: 4}
steps:
  - elect: n1
  - remove: n4
  - {fault: kill, target: n1}
  - put: {key: x}
