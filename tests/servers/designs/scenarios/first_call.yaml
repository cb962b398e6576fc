# On a new connection, call 0 is a heartbeat and call 1 has an entry. They arrive together, and are
# answered in either order. The second reply is late.
version: 1
name: first call
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - wait_for: {leader: stable, as: first}
  - {fault: kill, target: first+2}
  - repeat:
      times: 10
      steps:
        - wait_for: {message: {src: first+1, messages: [append_entries_reply]}}
        - sleep: 5ms
        - {fault: reset, target: first, may_not_match: true}
        - {fault: hold, dst: first+1, messages: [append_entries], duration: 15ms}
        - sleep: 2ms
        - get: {client: reader, key: x, at: first, wait: false, may_fail: true}
        - sleep: 5ms
        - put: {client: writer, key: x, at: first, wait: false, may_fail: true}
        - {fault: hold, src: first+1, messages: [append_entries_reply], after: 1, duration: 70ms}
        - sleep: 80ms
