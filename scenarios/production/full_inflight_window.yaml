# A leader stops sending to a follower after so many unanswered messages: 512 in etcd, 128 in
# hashicorp/raft. Here the window fills, and the follower restarts without any of them.
# Fails with: lost_entries_never_resent
version: 1
name: full inflight window
description: A follower catches up after all messages of a full window were lost.
tags: [production, replication]
points: [retry.catch_up]
cluster: {nodes: 3}
steps:
  - elect: n1
  - agree: {nodes: 3}
  - {fault: pause, target: n3}
  - put: {key: x, times: 530, at: n1}
  - {fault: kill, target: n3}
  - restart: n3
  - {name: a leader may send one entry with each heartbeat, agree: {nodes: 3, timeout: 60s}}
