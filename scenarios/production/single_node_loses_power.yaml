# etcd issue 14370. A cluster of one node needs no reply to commit, so nothing but its own sync
# delays the answer to the client. The node is killed at the moment at which it appends a write.
# Fails with: leader_counts_unsynced_entries
version: 1
name: single node loses power
description: Every write that was acknowledged is there after the restart.
tags: [production, crash]
cluster: {nodes: 1, election_timeout: {min: 60ms, max: 120ms}}
steps:
  - repeat:
      times: 8
      steps:
        - get: {key: x}
        - parallel:
            - {when: {event: {type: entries_appended, by: n1}}, fault: kill, target: n1}
            - put: {client: bob, key: x, timeout: 50ms, retry: false, may_fail: true}
        - restart: n1
  - get: {key: x}
