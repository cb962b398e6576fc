# etcd issue 10563. n1 removes itself from a cluster of two, and crashes when only its own log has
# the final configuration. n2 still needs the vote of n1, and does not get it with its shorter log.
# So n1 must lead once more, although it is no member (dissertation, section 4.2.2).
# Fails with: removed_leader_never_campaigns
version: 1
name: removed leader of two
description: n1 completes its own removal, and n2 goes on alone.
tags: [production, membership, crash]
needs: [accepted, beyond_raft]
points: [members.change]
cluster: {nodes: 2}
steps:
  - elect: {node: n1, keep: true}
  - put: {key: x, value: a, at: n1}
  - {name: only the joint configuration reaches n2, fault: loss, percent: 100, id: lost, messages: [append_entries], entries: some, after: 1}
  - remove: {nodes: n1, wait: false}
  - {wait_for: {affected: {by: lost, at_least: 2}}, premise: true}
  - {fault: kill, target: n1}
  - heal: all
  - restart: n1
  - get: {key: x, value: a}
  - wait_for: {voters: [n2]}
