# A follower promises not to vote from the moment at which it hears a heartbeat (dissertation,
# section 6.4.1). Here its answer arrives after that promise has ended and another leader has
# accepted a write.
# Fails with: lease_from_reply_arrival
version: 1
name: lease from a late answer
description: The late answers give n1 no lease, and it does not answer the read.
tags: [production, reads]
cluster: {nodes: 3, reads: lease, node_settings: {n1: {check_quorum: false}}}
steps:
  - elect: {node: n1, keep: true}
  - put: {key: x, value: old, at: n1}
  - agree: {nodes: 3}
  - {fault: hold, id: late, dst: n1}
  - {wait_for: {affected: {by: late, at_least: 2}}, premise: true}
  - elect: n2
  - put: {key: x, value: new, at: n2}
  - {name: two old answers arrive, release: late, order: [1, 2]}
  - sleep: 20ms
  - get: {client: bob, key: x, at: n1, retry: false, may_fail: true}
  - expect: {operation: {client: bob, is: failed}}
