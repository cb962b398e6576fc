# Accelerated log backtracking, as the Students' Guide specifies it. n1 returns with 100 entries
# that conflict with the leader's, over a link with a round trip of 100 ms. The leader needs n1 for
# a quorum. The paper leaves this optimization optional, so servers skip the scenario.
# Fails with: backs_up_one_entry_at_a_time
version: 1
name: accelerated backtracking
description: The leader skips the whole conflicting term with one rejection, and commits within three seconds.
tags: [guide, replication]
needs: [beyond_raft]
points: [conflict.replaced]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - {fault: partition, id: cut, isolate: n1}
  - start: {target: n1, count: 100}
  - elect: {node: n2, keep: true}
  - start: {target: n2, count: 100}
  - agree: {nodes: 2}
  - {name: n3 begins with nextIndex at the end of its log, elect: {node: n3, keep: true}}
  - {fault: kill, target: n2}
  - {fault: delay, latency: 50ms}
  - heal: cut
  - put: {key: x, value: a, at: n3, timeout: 3s}
