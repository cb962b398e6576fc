# A leader must not change nextIndex for a request that was rejected because of its term (Students'
# Guide, on the rules for servers). n1 leads term 1 and term 3. In term 3, n3 rejects a late
# heartbeat of term 1.
# Fails with: rejection_of_old_term_believed
version: 1
name: rejection from an old term
description: n1 ignores the rejection, and does not send n3 the 50 kB that it already has.
tags: [guide, replication]
points: [stale.append]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3, times: 5, value_size: 10000}
  - {fault: hold, id: late, src: n1, dst: n3, messages: [append_entries]}
  - {wait_for: {affected: {by: late, at_least: 1}}, premise: true}
  - elect: {node: n2, keep: true}
  - elect: {node: n1, keep: true}
  - mark: again
  - {name: the heartbeat of term 1 arrives, heal: late}
  - agree: {nodes: 3}
  - expect: {bytes: {type: append_entries, since: again, at_most: 25000}}
