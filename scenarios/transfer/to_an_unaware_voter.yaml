# The leader commits the promotion of n4 without it, and then hands over to it. At the first attempt
# n4 takes itself for a learner. At the second it gets the news and the request together, and its
# disk is slow. It may refuse both times.
# Fails with: transfer_never_aborted
version: 1
name: to an unaware voter
description: The cluster serves after a transfer to a voter that has not seen its promotion.
tags: [transfer, membership]
cluster: {nodes: 4, voters: [n1, n2, n3]}
steps:
  - put: {key: x, value: old}
  - add: {nodes: n4, as: learner}
  - wait_for: {caught_up: n4}
  - {fault: hold, id: news, dst: n4, messages: [append_entries]}
  - {promote: n4, premise: true}
  - transfer: {to: n4, timeout: 100ms, may_fail: true}
  - put: {key: x, value: new}
  - {fault: slow_disk, target: n4, latency: 20ms, may_not_match: true, if_supported: true}
  - parallel:
      - transfer: {to: n4, timeout: 1s, may_fail: true}
      - serial: [{sleep: 30ms}, {heal: news}]
  - put: {key: x, value: newer}
  - get: {key: x}
