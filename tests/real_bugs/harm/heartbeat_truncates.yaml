# A heartbeat takes a write from n2 after its acknowledgement has left. Then n1 crashes.
version: 1
name: heartbeat truncates
steps:
  - elect: n1
  - {fault: partition, id: apart, isolate: n3}
  - {fault: hold, id: late, src: n2, messages: [append_entries_reply], entries: some}
  - put: {client: ann, key: x, value: new, at: n1, wait: false}
  - sleep: 80ms
  - {fault: loss, percent: 100, src: n1, may_not_match: true}
  - heal: late
  - wait_for: {operation: {client: ann, is: ok}}
  - {fault: kill, target: n1}
  - heal: apart
  - get: {key: x, value: new}
