# A leader that appends an entry of its own term usually sends it together with the old ones, which
# hides the mistake of Figure 8. Here the old entries exceed one message, by their number and size.
# Fails with: old_term_committed_by_counting
version: 1
name: tail larger than a message
description: A re-elected leader commits none of its old entries before one of its new term.
tags: [production, replication]
points: [commit.old_term]
cluster: {nodes: 3, election_timeout: {min: 300ms, max: 600ms}}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: partition, id: cut, isolate: n1}
  - put: {client: ann, key: large, value_size: 400000, at: n1, wait: false, retry: false, may_fail: true}
  - put: {client: bob, key: large, value_size: 400000, at: n1, wait: false, retry: false, may_fail: true}
  - put: {client: cay, key: large, value_size: 400000, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 50ms
  - put: {client: dan, key: tail, value: kept, at: n1, timeout: 50ms, retry: false, may_fail: true}
  - start: {target: n1, count: 70, accepted: true}
  - {fault: kill, target: all}
  - heal: cut
  - {name: the messages arrive one by one, fault: bandwidth, src: n1, bytes_per_second: 20000000}
  - restart: [n1, n2]
  - elect: n1
  - {get: {key: tail, value: kept, at: n1}, premise: true}
