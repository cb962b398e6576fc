# The partition moves: once a second it isolates whoever leads then.
# Requests that the old leader accepted last are lost or committed by its successor, and clients
# repeat what got no answer.
# Fails with: loyal_to_a_dead_leader
version: 1
name: follow the leader
description: One leader after the other is deposed, and the others always elect a new one.
tags: [network, partition]
points: [timeout.follower]
cluster: {nodes: 5}
workload: {clients: 4, rate: 40}
steps:
  - wait_for: {leader: stable}
  - {fault: partition, id: cut, isolate: leader, interval: 1s, duration: 5500ms}
  - sleep: 4700ms
  - {name: at least four elections, expect: {messages: {type: request_vote, at_least: 14}}, premise: true}
  - {name: the last one to be cut off has no lease left, expect: {acknowledged: {by: cut, since: cut, after: 300ms, at_most: 0}}}
  - repeat: {duration: 10s, steps: [sleep: 100ms], until: {acknowledged: {by: all, since: cut, at_least: 1}}}
  - expect: {acknowledged: {by: all, since: cut, at_least: 1}}
  - heal: all
  - wait_for: {leader: stable}
  - {name: the partition stays with one leader, fault: partition, id: stays, isolate: leader}
  - {name: the others owe service, put: {key: x}}
  - {wait_for: {affected: {by: stays, at_least: 1}}, premise: true}
