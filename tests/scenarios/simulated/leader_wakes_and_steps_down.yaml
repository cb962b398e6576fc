# A paused leader wakes up, sends heartbeats and steps down in one instant. With this seed a node
# then denies a vote because it has heard that leader, and `conformance` must accept that.
version: 1
name: leader wakes and steps down
seed: 8359
cluster:
  nodes: 5
  election_timeout: {min: 50ms, max: 100ms}
  heartbeat_interval: 25ms
  node_settings: {n2: {election_timeout: {min: 80ms, max: 130ms}}}
workload: {clients: 18, rate: 60, keys: 4, reads_from: any}
finish: {timeout: 30s}
time_limit: 240s
steps:
  - fault: delay
    messages: [request_vote]
    latency: 66ms
    distribution: exponential
    may_not_match: true
  - wait_for: {leader: one, as: old_3, timeout: 400ms, may_fail: true}
  - when: {event: {type: commit_advanced}, timeout: 50ms, may_fail: true}
    fault: partition
    isolate: old_3
    may_not_match: true
    duration: 300ms
  - race:
      - sleep: 200ms
  - sleep: 27ms
  - {fault: hold, messages: [append_entries_reply], may_not_match: true}
  - parallel:
      - wait_for: {event: {type: vote_granted}, as: actor_4, timeout: 300ms, may_fail: true}
      - serial:
          - {fault: pause, target: leader, may_not_match: true, duration: 128ms}
  - sleep: 93ms
