# A follower's newer term reaches the leader only on a connection that it has closed.
version: 1
name: unread term
description: The leader leads on, and its commits count.
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - wait_for: {leader: stable, as: first}
  - {fault: hold, src: first+1, messages: [request_vote], may_not_match: true}
  - {fault: hold, id: replies, src: first+1, kind: reply}
  - {fault: hold, id: deaf, dst: first+1}
  - sleep: 400ms
  - heal: deaf
  - sleep: 20ms
  - {fault: hold, dst: first+1}
  - {name: the leader gives up on the connection, sleep: 700ms}
  - heal: replies
  - sleep: 100ms
  - put: {key: x, at: first, retry: false}
  - agree: {nodes: 2, timeout: 3s}
