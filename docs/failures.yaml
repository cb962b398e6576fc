# A scenario that the default soak generated for etcd 3.4.23. failures.md follows it to a fix.
version: 1
name: soak
description: Drawn from the grammar 'servers'.
seed: 4070
cluster:
  nodes: 3
  profile: default
  kind: "etcd:--backend-batch-interval=1s EVENTS=prev_kv RANGES=present REQUESTS=any WATCHES=require_leader"
  election_timeout: {min: 300ms, max: 600ms}
  heartbeat_interval: 100ms
  pre_vote: true
  snapshot_threshold: 251
workload:
  type: watch
  clients: 10
  rate: 49
  private_keys: false
  keys: 1
  mix: {read: 50, put: 50, append: 0, cas: 0}
  reads_from: leader
  value_size: 0
  request_timeout: 600ms
  give_up_after: 1800ms
  through_proxy: false
  deletes: 35
  progress_requests: 34
  slow_reads: 17
steps:
  - mark: begun_0
  - repeat:
      duration: 30s
      steps:
        - sleep: 120ms
      until: {acknowledged: {by: all, since: begun_0, after: 200ms, at_least: 20}}
      required: true
  - {name: held across an absence, mark: old_1, nodes: leader}
  - set: {rate: 0.5}
  - get:
      key: asked
      client: early
      at: old_1+1
      wait: false
      retry: false
      session: true
      times: 1
      timeout: 600ms
      may_fail: true
  - sleep: 82ms
  - {fault: hold, id: late_1, src: old_1+1, dst: old_1, may_not_match: true}
  - sleep: 600ms
  - {fault: pause, id: fault-2, target: old_1, may_not_match: true}
  - fault: hold
    id: fault-3
    src: {of: all, except: [old_1, old_1+1]}
    dst: old_1
    may_not_match: true
  - wait_for: {leader: one, is_not: old_1, timeout: 1800ms, may_fail: true}
  - put:
      key: asked
      client: writer
      at: {of: all, except: old_1}
      wait: true
      retry: true
      session: true
      times: 1
      timeout: 600ms
      may_fail: true
  - heal: {nodes: old_1}
  - parallel:
      - get:
          key: asked
          client: reader
          at: old_1
          wait: true
          retry: false
          session: true
          times: 1
          timeout: 600ms
          may_fail: true
      - serial:
          - sleep: 18ms
          - heal: late_1
  - heal: all
  - set: {rate: 49}
  - mark: struck_1
  - sleep: 1148ms
  - repeat:
      duration: 18s
      steps:
        - sleep: 60ms
      until: {acknowledged: {by: all, since: struck_1, after: 200ms, at_least: 3}}
  - name: damaged file
    fault: corrupt_file
    id: fault-4
    target: n1
    restart_after: 0ms
    file: "*"
    damage: flip_bit
    part: any
    may_not_match: true
  - sleep: 1170ms
  - {mark: gone_2, nodes: leader}
  - fault: partition
    id: fault-5
    isolate: {of: all, except: [gone_2, n1]}
    direction: both
    in_flight: cut
    may_not_match: true
    duration: 240ms
  - sleep: 240ms
  - fault: partition
    id: fault-6
    isolate: {of: gone_2, except: n1}
    direction: both
    in_flight: cut
    may_not_match: true
    duration: 1800ms
  - sleep: 1800ms
  - mark: struck_2
  - sleep: 1186ms
  - repeat:
      duration: 18s
      steps:
        - sleep: 60ms
      until: {acknowledged: {by: all, since: struck_2, after: 200ms, at_least: 3}}
  - name: damaged file
    fault: corrupt_file
    id: fault-7
    target: n1
    restart_after: 0ms
    file: "*"
    damage: flip_bit
    part: any
    may_not_match: true
  - sleep: 1080ms
  - {mark: gone_3, nodes: leader}
  - fault: partition
    id: fault-8
    isolate: {of: all, except: [gone_3, n1]}
    direction: both
    in_flight: cut
    may_not_match: true
    duration: 240ms
  - sleep: 240ms
  - fault: partition
    id: fault-9
    isolate: {of: gone_3, except: n1}
    direction: both
    in_flight: cut
    may_not_match: true
    duration: 1800ms
  - sleep: 1800ms
  - mark: struck_3
  - sleep: 1198ms
  - repeat:
      duration: 18s
      steps:
        - sleep: 60ms
      until: {acknowledged: {by: all, since: struck_3, after: 200ms, at_least: 3}}
  - {name: a_catch_up_is_broken_off, heal: all}
  - restart: all
  - sleep: 1036ms
  - {mark: lagging_4, nodes: follower}
  - fault: kill
    id: fault-10
    target: lagging_4
    restart_after: 2400ms
    machine: up
    may_not_match: true
  - sleep: 2400ms
  - fault: hold
    id: fault-11
    dst: lagging_4
    messages: [install_snapshot]
    may_not_match: true
    duration: 1200ms
  - sleep: 550ms
  - {fault: reset, id: fault-12, target: lagging_4, may_not_match: true}
  - sleep: 600ms
finish: {converge: true, timeout: 21s}
checks: all
promises: kind
time_limit: 480s
time_scale: 1
scaled_by: 2
deliver_stale: false
log_network: capped
