# A server that takes a snapshot every 20 entries replaces the conflict by one.
version: 1
name: avoided point
points: [conflict.replaced]
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable, as: old}
  - {fault: partition, isolate: old}
  - start: {target: old, count: 2}
  - {fault: kill, target: old}
  - put: {key: x, times: 20}
  - {name: the calls with the first entries fail, sleep: 700ms}
  - heal: all
  - restart: old
  - agree: {nodes: 3}
