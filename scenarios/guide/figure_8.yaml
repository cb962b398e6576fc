# Figure 8 of the Raft paper, from (a) to (d). Bob's write at index 2 reaches a majority, but only
# in a later term than its own. n5 has a newer entry at that index, so it can still win and
# overwrite it. In (b) n1 is deposed and does not crash, so that Bob keeps waiting. Large and many
# entries follow Bob's, so that it does not travel in one message with a no-op of the later term.
# Fails with: old_term_committed_by_counting
version: 1
name: figure 8
description: An entry of an old term is not committed although a majority stores it, and is then overwritten.
tags: [guide, replication]
points: [commit.old_term]
cluster: {nodes: 5, profile: figure2, heartbeat_interval: 100ms}
steps:
  - {name: "(a) n1 leads, and index 2 reaches only n2", elect: {node: n1, keep: true}}
  - agree: {nodes: 5}
  - {fault: loss, percent: 100, id: only_n2, src: n1, dst: [n3, n4, n5], messages: [append_entries]}
  - put: {client: bob, key: x, value: b, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {entry: {client: bob, in: [n1, n2]}}, premise: true}
  - {put: {client: ann, key: large, value_size: 400000, at: n1, wait: false, retry: false, may_fail: true}, if_supported: true}
  - {put: {client: cay, key: large, value_size: 400000, at: n1, wait: false, retry: false, may_fail: true}, if_supported: true}
  - {put: {client: dan, key: large, value_size: 400000, at: n1, wait: false, retry: false, may_fail: true}, if_supported: true}
  - {start: {target: n1, count: 70}, if_supported: true}
  - sleep: 50ms

  - {fault: loss, percent: 100, id: mute, src: n5, messages: [append_entries]}
  - {name: "(b) n5 wins with n3 and n4, and accepts another entry at index 2", elect: {node: n5, keep: true}}
  - start: {target: n5, accepted: true}
  - sleep: 200ms
  - {fault: kill, target: n5}

  - {fault: loss, percent: 100, src: n1, dst: n4, messages: [append_entries]}
  - heal: only_n2
  - name: (c) n1 leads again and copies index 2 to a majority
    parallel:
      - elect: {node: n1, keep: true}
      - when: {entry: {client: bob, in: n3}}
        premise: true
        fault: loss
        percent: 100
        src: n1
        dst: n3
        messages: [append_entries]
        entries: some
        may_not_match: true
  - sleep: 120ms

  - {name: "(d) n1 crashes, and n5 overwrites index 2", fault: kill, target: n1}
  - heal: mute
  - restart: n5
  - name: n5 can still win, unless an entry of the new term came with index 2
    elect: {node: n5, timeout: 2s}
    premise: true
    skip_if_unmet: true
  - {get: {key: x, value: "", at: n5}, premise: true}
