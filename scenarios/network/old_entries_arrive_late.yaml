# The network keeps two AppendEntries of a leader. They arrive in reverse order, after another node
# has led and committed entries. The follower must not go back to the log of the old leader.
# Fails with: old_term_not_rejected
version: 1
name: old entries arrive late
description: Entries of an old term, delivered late and in reverse, replace nothing.
tags: [network, hold, replication]
needs: [reordering]
points: [stale.append]
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable, as: old}
  - {fault: hold, id: late, src: old, dst: old+1, messages: [append_entries], entries: some, next: 2}
  - agree: {nodes: 3, times: 3}
  - {wait_for: {affected: {by: late, at_least: 2}}, premise: true}
  - transfer: old+2
  - agree: {nodes: 3, times: 3}
  - name: only the old entries make the follower answer the old leader
    fault: hold
    id: answers
    src: old+1
    dst: old
    messages: [append_entries_reply]
  - {release: late, order: [2, 1]}
  - {wait_for: {affected: {by: answers, at_least: 2}}, premise: true}
  - heal: answers
  - agree: {nodes: 3}
