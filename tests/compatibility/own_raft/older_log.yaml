# A candidate with a longer but older log asks for a vote.
version: 1
name: older log
seed: 1
points: [log.longer_but_older]
cluster: {nodes: 3}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 3}
  - {fault: partition, isolate: n1}
  - start: {target: n1, count: 8, accepted: true}
  - elect: {node: n2, keep: true}
  - put: {key: x, value: a, at: n2}
  - {fault: kill, target: all}
  - heal: all
  - restart: n3
  - {fault: clock, id: waiting, target: n3, rate: 0.1}
  - restart: n1
  - {wait_for: {message: {src: n3, dst: n1, messages: [request_vote_reply]}}, premise: true}
  - heal: waiting
  - get: {key: x, value: a}
