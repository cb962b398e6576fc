# An old append reaches n2 late, and takes away a later write that only n1 and n2 had.
version: 1
name: rewrites held entries
steps:
  - elect: n1
  - agree: {nodes: 3}
  - {fault: hold, id: late, src: n1, dst: n2, messages: [append_entries], entries: some, next: 1}
  - put: {key: x, value: old}
  - {name: n1 gives up that connection, sleep: 1s}
  - {fault: partition, id: apart, isolate: n3}
  - put: {key: x, value: new, at: n1}
  - {fault: hold, id: mute, src: n1, messages: [append_entries], may_not_match: true}
  - heal: late
  - sleep: 10ms
  - {fault: kill, target: n1, machine: down}
  - heal: all
  - get: {key: x, value: new}
