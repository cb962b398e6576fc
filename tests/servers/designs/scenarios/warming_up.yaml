# An entry finds both followers down. One restarts, and with warm_up answers it with errors.
version: 1
name: warming up
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - wait_for: {leader: stable, as: first}
  - sleep: 5ms
  - {fault: kill, target: [first+1, first+2]}
  - put: {client: writer, key: x, value: a, at: first, wait: false, may_fail: true}
  - {name: the calls fail, sleep: 700ms}
  - restart: first+1
  - sleep: 400ms
  - {name: an election meets errors too, fault: kill, target: first}
  - restart: first+2
  - get: {key: x}
