# A read reaches n2 before its first commit, and gets no answer after it.
version: 1
name: drops early reads
steps:
  - elect: n1
  - put: {key: x}
  - {fault: hold, id: late, dst: n2, messages: [append_entries_reply]}
  - transfer: n2
  - get: {client: bob, key: x, at: n2, wait: false, retry: false, may_fail: true}
  - sleep: 20ms
  - heal: late
  - wait_for: {operation: {client: bob, is: ok}}
