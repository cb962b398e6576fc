# NATS does not promise to survive a power loss, so the rules of the wire are suspended from then on.
version: 1
name: suspended
seed: 1
scaled_by: 1
cluster: {nodes: 3, kind: nats}
promises: kind
steps:
  - put: {key: before}
  - {fault: power_loss, target: follower, restart_after: 0ms}
  - put: {key: after}
