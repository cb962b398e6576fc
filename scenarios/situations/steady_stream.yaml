# Writes arrive faster than their acknowledgements, so the leader's last entry is always open.
# Fails with the bug: commits_only_last
version: 1
name: steady stream
description: The first write commits while the stream lasts.
tags: [replication]
other_sizes: [5]
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable, as: first}
  - put: {key: x}
  - {fault: delay, latency: 25ms, dst: first, messages: [append_entries_reply]}
  - put: {client: bob, key: x, at: first, wait: false, retry: false, may_fail: true}
  - repeat:
      times: 100
      until: {operation: {client: bob, is: ok}}
      steps:
        - start: {target: first, wait: false}
        - sleep: 10ms
  - {expect: {term_unchanged: first}, premise: true}
  - expect: {operation: {client: bob, is: ok}}
