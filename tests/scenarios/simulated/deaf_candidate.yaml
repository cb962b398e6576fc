# Without PreVote, a deaf node with short timeouts gets every vote and keeps the others from
# electing. Stickiness does not help without a leader, so `liveness` must ask for nothing.
version: 1
name: deaf candidate
seed: 7893
cluster:
  nodes: 3
  pre_vote: false
  node_settings: {n1: {election_timeout: {min: 60ms, max: 140ms}}}
finish: {timeout: 30s}
time_limit: 240s
steps:
  - {mark: core_4, nodes: followers}
  - {fault: partition, isolate: {of: all, except: core_4}, direction: to, may_not_match: true}
  - sleep: 3s
  - sleep: 500ms
