# n3 loses power while it catches up. It never applies an entry again, and then leads.
version: 1
name: commit ahead of log
steps:
  - elect: n1
  - {fault: partition, id: apart, isolate: n3}
  - {fault: kill, target: n3}
  - put: {key: x, value: new, times: 3}
  - restart: n3
  - parallel:
      - {fault: power_loss, target: n3, before: {call: sync, file: "*.log"}, loses: all}
      - heal: apart
  - restart: n3
  - sleep: 1s
  - transfer: n3
  - put: {key: x, at: n3}
