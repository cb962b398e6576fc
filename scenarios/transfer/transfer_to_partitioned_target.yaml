# The target of a transfer, n3, is isolated. The leader n1 refuses commands during the transfer,
# aborts it after an election timeout, and serves again. After the partition a second transfer
# succeeds.
# Fails with: transfer_never_aborted
version: 1
name: transfer to a partitioned target
description: n1 leads on and accepts commands again. The second transfer succeeds.
tags: [transfer, partition]
points: [transfer.timeout_now]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - transfer: n1
  - {name: n3 is isolated, fault: partition, id: cut, isolate: n3}
  - transfer: {to: n3, timeout: 250ms, may_fail: true}
  - {name: n1 accepts commands again, put: {key: x, at: n1, timeout: 3s}}
  - expect: {leader: stable, is: n1}
  - heal: cut
  - transfer: n3
  - wait_for: {leader: stable, is: n3}
