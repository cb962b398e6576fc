# nextIndex is a guess and matchIndex a measurement (Students' Guide, on the rules for servers). The
# acknowledgements of index 2 arrive after n1 has appended and sent Bob's write at index 3, which no
# follower receives.
# Fails with: match_index_from_own_log, match_index_is_next_index
version: 1
name: match index is measured
description: n1 commits index 2 and no more.
tags: [guide, replication]
points: [commit.partial_ack]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - sleep: 20ms
  - agree: {nodes: 3}
  - {fault: hold, id: late, messages: [append_entries_reply], entries: some}
  - start: {target: n1, accepted: true, as: early}
  - {wait_for: {entry: {commands: early, in: all}}, premise: true}
  - {fault: loss, percent: 100, src: n1}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - name: the leader does not wait for the acknowledgements before it sends the next entry
    wait_for: {entry: {client: bob, in: n1}, timeout: 200ms}
    premise: true
    skip_if_unmet: true
  - heal: late
  - sleep: 50ms
  - expect: {operation: {client: bob, is: open}}
  - {fault: kill, target: n1}
  - heal: all
  - {get: {key: x, value: ""}, premise: true}
