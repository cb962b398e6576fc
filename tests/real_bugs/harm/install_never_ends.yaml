# n3 never catches up after its snapshot has broken off, so it cannot replace n2.
version: 1
name: install never ends
steps:
  - elect: n1
  - {fault: kill, target: n3}
  - put: {key: x, past_snapshot: true}
  - {fault: loss, percent: 100, dst: n3, messages: [install_snapshot], after: 1, next: 1}
  - restart: n3
  - sleep: 500ms
  - {fault: kill, target: n2}
  - put: {key: x}
