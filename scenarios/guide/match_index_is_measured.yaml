# nextIndex is a guess and matchIndex a measurement (Students' Guide, on the rules for servers). The
# acknowledgements of index 2 arrive after n1 has appended and sent Bob's write at index 3, which no
# follower receives.
# Fails with: match_index_from_own_log, match_index_is_next_index
version: 1
name: match index is measured
description: n1 commits index 2 and no more.
tags: [guide, replication]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - sleep: 20ms
  - agree: {nodes: 3}
  - {fault: hold, id: late, messages: [append_entries_reply]}
  - start: {target: n1, log_index: 2}
  - wait_for: {entry: {log_index: 2, in: all}}
  - {fault: loss, percent: 100, src: n1}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - wait_for: {entry: {log_index: 3, in: n1}}
  - heal: late
  - wait_for: {entry: {log_index: 2, committed: true}}
  - expect: {entry: {log_index: 3, committed: false}}
  - {fault: kill, target: n1}
  - heal: all
  - get: {key: x, value: ""}
