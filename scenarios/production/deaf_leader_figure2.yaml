# The partition of deaf_leader.yaml, with the rules of Figure 2 alone. The heartbeats of n1 keep
# four healthy nodes from electing a leader, and n1 hears no acknowledgement.
# Fails with: match_index_is_next_index
version: 1
name: deaf leader figure2
description: n1 stays leader, and no write is committed until the partition ends.
tags: [production, partition]
needs: [figure2]
cluster: {nodes: 5, profile: figure2, election_timeout: {min: 400ms, max: 600ms}}
steps:
  - elect: n1
  - agree: {nodes: 5}
  - {fault: partition, id: deaf, isolate: n1, direction: to}
  - put: {client: bob, key: x, value: a, wait: false}
  - sleep: 1500ms
  - expect: {role: leader, of: n1}
  - expect: {operation: {client: bob, is: open}}
  - heal: deaf
  - wait_for: {operation: {client: bob, is: ok}}
