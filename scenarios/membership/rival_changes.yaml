# Ongaro, raft-dev, 2015-07-10. n1 removes n4, and nobody hears of it. n2 wins, reaches only n4, and
# is asked to remove n3. If it did, n2 and n4 would be one quorum, and n1 and n3 another.
# Fails with the bug: changes_before_commit, on the library
version: 1
name: rival changes
description: n2 changes nothing before it has committed an entry of its term.
tags: [membership, election]
cluster: {nodes: 4}
steps:
  - elect: n1
  - put: {key: x, value: old}
  - agree: {nodes: 4}
  - {fault: loss, percent: 100, src: n1, messages: [append_entries]}
  - remove: {nodes: n4, timeout: 30ms, may_fail: true}
  - {fault: partition, id: alone, isolate: n1, may_not_match: true}
  - {fault: loss, percent: 100, src: n2, dst: n3, messages: [append_entries], entries: some}
  - elect: n2
  - remove: {nodes: n3, wait: false, timeout: 50ms, may_fail: true}
  - put: {client: bob, key: x, value: new, at: n2, retry: false, may_fail: true, timeout: 50ms}
  - {fault: partition, groups: [[n1, n3]]}
  - heal: alone
  - get: {key: x, at: [n1, n3], may_fail: true, timeout: 1500ms}
  - heal: all
  - put: {key: y}
