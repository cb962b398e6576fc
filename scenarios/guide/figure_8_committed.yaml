# Figure 8 of the Raft paper, with the other ending (e). Before it crashes, n1 copies an entry of
# its current term to a majority. That commits index 2 as well, and n5 can no longer win.
# Fails with: logs_not_compared
version: 1
name: figure 8 committed
description: Bob's write is committed together with a newer entry, and survives.
tags: [guide, replication]
points: [log.older_term]
cluster: {nodes: 5, profile: figure2}
steps:
  - {name: "(a) n1 leads, and index 2 reaches only n2", elect: {node: n1, keep: true}}
  - agree: {nodes: 5}
  - {fault: loss, percent: 100, id: only_n2, src: n1, dst: [n3, n4, n5], messages: [append_entries]}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {entry: {client: bob, in: [n1, n2]}}, premise: true}

  - {fault: loss, percent: 100, src: n5, messages: [append_entries]}
  - {name: "(b) n5 wins with n3 and n4, and accepts another entry at index 2", elect: {node: n5, keep: true}}
  - start: {target: n5, accepted: true}
  - sleep: 200ms
  - {fault: kill, target: n5}

  - heal: only_n2
  - {name: (c) n1 leads again, elect: {node: n1, keep: true}}
  - {name: (e) it commits index 3 in its own term, agree: {nodes: 4}}
  - {get: {key: x, value: b, at: n1}, premise: true}
  - heal: all
  - {fault: freeze_timers, id: waiting, target: [n2, n3, n4]}
  - {fault: kill, target: n1}
  - {name: only n5 asks for votes, restart: n5}
  - sleep: 2s
  - {expect: {leader: none}, only_if: {role: leader, of: n5}}
  - heal: waiting
  - get: {key: x, value: b}
