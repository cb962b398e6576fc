# n2 acknowledges a long tail in the first term of n1, but its last reply is late. n3 replaces that
# tail. Then n1 leads again, and Bob's write reaches only n4. The old reply would be its third copy.
# Fails with: stale_append_replies_believed
version: 1
name: acknowledgement from an old term
description: n1 does not count the old reply as a third copy, so Bob gets no answer for a write that is then lost.
tags: [guide, replication]
points: [append_entries_reply.leader_older]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 5}
  - {fault: loss, percent: 100, id: only_n2, src: n1, dst: [n3, n4, n5], messages: [append_entries]}
  - start: {target: n1, count: 8, accepted: true, as: tail}
  - {wait_for: {entry: {commands: tail, in: n2}, timeout: 1s}, premise: true}
  - sleep: 5ms
  - {fault: hold, id: late, src: n2, dst: n1, messages: [append_entries_reply]}
  - start: {target: n1, wait: false}
  - {wait_for: {affected: {by: late, at_least: 1}, timeout: 1s}, premise: true}
  - {fault: freeze_timers, target: n1}
  - {fault: hold, src: n1, dst: n2, messages: [pre_vote, request_vote, append_entries], may_not_match: true}
  - {fault: hold, src: n2, dst: n1, messages: [pre_vote, pre_vote_reply, request_vote, request_vote_reply], may_not_match: true}
  - {name: or TCP would deliver what was lost, fault: reset, target: [n3, n4, n5], may_not_match: true, if_supported: true}
  - heal: n3
  - {wait_for: {leader: one, is: n3, timeout: 3s}, premise: true}
  - heal: only_n2
  - {put: {key: y, at: n3, timeout: 3s}, premise: true}
  - {wait_for: {caught_up: n1, timeout: 3s}, premise: true}
  - {fault: freeze_timers, target: n3}
  - {fault: kill, target: n3}
  - heal: n1
  - {wait_for: {leader: one, is: n1, timeout: 3s}, premise: true}
  - {put: {key: y, at: n1, timeout: 3s}, premise: true}
  - {fault: loss, percent: 100, src: n1, dst: n5, messages: [append_entries], entries: some}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {entry: {client: bob, in: n4}, timeout: 1s}, premise: true}
  - {name: the log reaches the index of the old reply again, start: {target: n1, count: 8, wait: false}}
  - sleep: 20ms
  - {name: the reply of the first term arrives, heal: late}
  - sleep: 100ms
  - {fault: kill, target: [n1, n4]}
  - heal: all
  - restart: n3
  - get: {key: x, at: [n2, n3, n5]}
