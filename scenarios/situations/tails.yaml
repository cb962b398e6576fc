# A leader is cut off with an open tail, which its successor replaces. Each round moves the cut by a
# few entries, so that it meets other places of a segment, and each has a restart from what is left.
# Fails with the bug: keeps_overwritten, in of_two
version: 1
name: tails
description: The deposed leader restarts with its successor's entries, and never with its own.
tags: [replication, disk, combination]
cluster: {nodes: 3}
parts:
  tail:
    of_two:
      variables: {entries: 1, rounds: 4, writes: 2}
    of_twenty:
      variables: {entries: 19, rounds: 4, writes: 1}
    of_seventy:
      variables: {entries: 69, rounds: 1, writes: 3}
steps:
  - put: {key: x}
  - repeat:
      times: $rounds
      steps:
        - wait_for: {leader: stable, as: gone, timeout: 10s}
        - {fault: partition, isolate: gone}
        - parallel:
            - name: this client still waits when its entry is cut
              put: {client: waits, key: tail, at: gone, retry: false, may_fail: true, timeout: 1s}
            - serial:
                - start: {target: gone, count: $entries, wait: false}
                - wait_for: {leader: one, is_not: gone}
                - put: {key: x, times: $writes, at: [gone+1, gone+2]}
                - heal: all
                - wait_for: {caught_up: gone, timeout: 10s}
        - {fault: power_loss, target: gone, loses: all}
        - restart: gone
        - elect: gone
        - get: {key: tail}
        - get: {key: x}
