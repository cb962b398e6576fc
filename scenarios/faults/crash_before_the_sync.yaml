# n2 is killed at the moment at which it appends an entry, and n1 soon after. In the simulator a
# kill is a power failure, so n2 may lose the entry. It must not have acknowledged it.
# Fails with: reply_before_sync
version: 1
name: crash before the sync
description: Bob gets an answer only for writes that n2 and n3 still know.
tags: [faults, crash]
cluster: {nodes: 3, profile: figure2, election_timeout: {min: 100ms, max: 200ms}, heartbeat_interval: 20ms}
deliver_stale: true
steps:
  - repeat:
      times: 4
      steps:
        - elect: {node: n1, keep: true}
        - agree: {nodes: 3}
        - {fault: partition, isolate: n3}
        - parallel:
            - {when: {event: {type: entries_appended, by: n2}}, fault: kill, target: n2}
            - put: {client: bob, key: x, at: n1, timeout: 50ms, retry: false, may_fail: true}
        - {fault: kill, target: n1}
        - heal: all
        - restart: n2
        - get: {key: x, at: [n2, n3]}
        - restart: n1
        - agree: {nodes: 3}
