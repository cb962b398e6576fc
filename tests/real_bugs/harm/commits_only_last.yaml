# Bob's write does not commit for as long as other writes keep arriving.
version: 1
name: commits only last
steps:
  - elect: n1
  - {fault: delay, latency: 25ms, dst: n1, messages: [append_entries_reply]}
  - put: {client: bob, key: x, at: n1, wait: false, retry: false, may_fail: true}
  - repeat: {times: 100, steps: [start: {target: n1, wait: false}, sleep: 10ms]}
  - expect: {operation: {client: bob, is: ok}}
