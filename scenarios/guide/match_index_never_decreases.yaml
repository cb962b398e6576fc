# n2 acknowledges Bob's write, and then its reply to an earlier heartbeat arrives. When n3
# acknowledges the write too, three of five nodes store it.
# Fails with: match_index_overwritten
version: 1
name: match index never decreases
description: n1 still counts the copy on n2, and commits without another round of heartbeats.
tags: [guide, replication]
needs: [reordering]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 5}
  - {fault: kill, target: [n4, n5]}
  - {fault: hold, id: late, src: n2, messages: [heartbeat_reply]}
  - {wait_for: {affected: {by: late, at_least: 1}}, premise: true}
  - {fault: freeze_timers, target: n1}
  - {fault: hold, id: slow, dst: n3}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - sleep: 100ms
  - {name: the old reply arrives, heal: late}
  - {name: n3 gets the write, heal: slow}
  - sleep: 300ms
  - expect: {commit_index: {of: n1, at_least: 2}}
