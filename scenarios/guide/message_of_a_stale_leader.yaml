# An AppendEntries of n1 is late, and its successor has sent another entry for that index, which is
# not yet committed. "Reply false" means that the receiver performs none of the later steps (Students'
# Guide, on RPC handlers).
# Fails with: old_leader_obeyed
version: 1
name: message of a stale leader
description: The follower rejects the old leader's entry and keeps the committed one.
tags: [guide, replication]
points: [stale.entries]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: n1
  - agree: {nodes: 3}
  - {fault: hold, id: late, src: n1, messages: [append_entries], entries: some}
  - start: {target: n1, accepted: true}
  - {wait_for: {affected: {by: late, at_least: 2}}, premise: true}
  - {fault: hold, id: heartbeats, src: n1, messages: [heartbeat], may_not_match: true}
  - {fault: hold, dst: n1, messages: [pre_vote, request_vote, append_entries]}
  - {fault: hold, id: acks, src: [n2, n3], dst: [n2, n3], messages: [append_entries_reply], entries: some}
  - {wait_for: {leader: one, is_not: n1, as: second}, premise: true}
  - put: {client: bob, key: x, value: a, at: second, wait: false, retry: false, may_fail: true}
  - {wait_for: {affected: {by: acks, at_least: 1}}, premise: true}
  - {name: the follower will not learn of the commit, fault: hold, src: second, messages: [append_entries], may_not_match: true}
  - {name: the entry of the old term arrives, heal: late}
  - heal: heartbeats
  - sleep: 20ms
  - heal: acks
  - sleep: 20ms
  - {fault: kill, target: second}
  - heal: all
  - get: {key: x}
