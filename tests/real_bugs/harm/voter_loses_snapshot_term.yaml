# All of n2's log is in its snapshot. It votes for n3, which lacks the last writes.
version: 1
name: voter loses snapshot term
steps:
  - elect: n1
  - put: {key: x, value: old, near_snapshot: true}
  - {fault: kill, target: n3}
  - put: {key: x, value: new, times: 3}
  - sleep: 100ms
  - {fault: freeze_timers, target: n2}
  - {fault: kill, target: n1}
  - restart: n3
  - sleep: 1s
  - heal: all
  - get: {key: x, value: new}
