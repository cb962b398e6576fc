# n3 votes for n2, and loses its power before it hears from the winner. Then n1, which was down,
# asks for its vote in the same term. If n3 has forgotten, both lead, and n2 misses what n1 has
# written. The verdict rests on no message and no fsync. It misses a voter that ignores candidates
# for a while after its start, since the first leader is gone by then.
# Fails with the bug: no_folder_sync, on DESIGN=state_file
version: 1
name: blackbox power loss at the vote
description: A vote that has made a leader is on the voter's disk.
tags: [blackbox, election, crash, disk, experiment]
needs: [time_scale]
cluster: {nodes: 3}
steps:
  - put: {key: x, value: old, timeout: 20s}
  - put: {key: y, value: kept, timeout: 20s}
  - sleep: 200ms
  - {fault: freeze_timers, target: n3}
  - {fault: kill, target: all}
  - restart: n3
  - name: n2 has the vote long before its first append arrives
    fault: delay
    id: far
    src: n2
    dst: n3
    latency: 40ms
  - parallel:
      - restart: n2
      - {wait_for: {event: {type: disk_call, by: n3}}, premise: true, if_supported: true}
      - {wait_for: {event: {type: vote_granted, by: n3}}, premise: true, if_supported: true}
  - sleep: 30ms
  - {fault: partition, id: cut, isolate: n2}
  - {fault: freeze_timers, target: n2}
  - {fault: power_loss, target: n3, loses: all}
  - heal: far
  - restart: n3  # its slow clock may slow its start, and n1 must find it ready
  - restart: n1
  - {put: {key: x, value: new, at: n1, timeout: 10s}, premise: true}
  - {fault: kill, target: n1}
  - heal: cut
  - {fault: reset, target: n2, may_not_match: true, if_supported: true}
  - get: {key: x, at: n2, may_fail: true, timeout: 1s}
