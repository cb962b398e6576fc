# A scenario that the default soak generated. It meets the stale read of etcd 3.4.23.
version: 1
name: soak
description: Drawn from the grammar 'servers'.
seed: 9546
cluster:
  nodes: 3
  profile: default
  kind: "etcd:RANGES=present --backend-batch-interval=5s --experimental-compaction-batch-limit=1 REQUESTS=any WATCHES=require_leader"
  election_timeout: {min: 600ms, max: 1200ms}
  heartbeat_interval: 100ms
  pre_vote: true
  snapshot_threshold: 15
workload:
  type: mixed
  clients: 13
  rate: 29.5
  private_keys: false
  keys: 3
  mix: {read: 50, put: 50, append: 0, cas: 0}
  reads_from: leader
  value_size: 0
  request_timeout: 600ms
  give_up_after: 3600ms
  through_proxy: true
steps:
  - mark: begun_0
  - repeat:
      duration: 60s
      steps:
        - sleep: 240ms
      until: {acknowledged: {by: all, since: begun_0, after: 200ms, at_least: 20}}
      required: true
  - {name: held across an absence, mark: old_1, nodes: leader}
  - set: {rate: 0.5}
  - {fault: hold, id: fault-1, src: old_1, dst: old_1+1, may_not_match: true, duration: 1196ms}
  - get:
      key: asked
      client: early
      at: old_1+1
      wait: false
      retry: false
      session: true
      times: 1
      timeout: 1200ms
      may_fail: true
  - sleep: 104ms
  - {fault: hold, id: late_1, src: old_1+1, dst: old_1, may_not_match: true}
  - sleep: 1200ms
  - {fault: pause, id: fault-3, target: old_1, may_not_match: true}
  - fault: hold
    id: fault-4
    src: {of: all, except: [old_1, old_1+1]}
    dst: old_1
    may_not_match: true
  - wait_for: {leader: one, is_not: old_1, timeout: 3600ms, may_fail: true}
  - put:
      key: asked
      client: writer
      at: {of: all, except: old_1}
      wait: true
      retry: true
      session: true
      times: 1
      timeout: 1200ms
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
          timeout: 1200ms
          may_fail: true
      - serial:
          - sleep: 70ms
          - heal: late_1
  - heal: all
  - set: {rate: 29.5}
  - mark: struck_1
  - sleep: 1992ms
  - repeat:
      duration: 36s
      steps:
        - sleep: 120ms
      until: {acknowledged: {by: all, since: struck_1, after: 200ms, at_least: 3}}
  - name: conflicting requests
    put:
      key: contested
      value: free
      client: writer
      at: leader
      wait: true
      retry: false
      session: true
      times: 1
      timeout: 1200ms
      may_fail: true
  - fault: delay
    id: fault-5
    latency: 36ms
    jitter: 0ms
    distribution: uniform
    correlation: 0
    may_not_match: true
    duration: 1200ms
  - parallel:
      - cas:
          key: contested
          from: free
          client: writer
          at: leader
          wait: true
          retry: false
          session: true
          times: 1
          timeout: 1200ms
          may_fail: true
      - cas:
          key: contested
          from: free
          client: reader
          at: one
          wait: true
          retry: false
          session: true
          times: 1
          timeout: 1200ms
          may_fail: true
  - mark: struck_2
  - sleep: 938ms
  - repeat:
      duration: 36s
      steps:
        - sleep: 120ms
      until: {acknowledged: {by: all, since: struck_2, after: 200ms, at_least: 3}}
  - {name: held across an absence, mark: old_3, nodes: leader}
  - set: {rate: 0.5}
  - {fault: hold, id: fault-6, src: old_3, dst: old_3+1, may_not_match: true, duration: 606ms}
  - get:
      key: asked
      client: early
      at: old_3+1
      wait: false
      retry: false
      session: true
      times: 1
      timeout: 1200ms
      may_fail: true
  - sleep: 108ms
  - {fault: hold, id: late_3, src: old_3+1, dst: old_3, may_not_match: true}
  - sleep: 1200ms
  - {fault: kill, id: fault-8, target: old_3, may_not_match: true}
  - fault: hold
    id: fault-9
    src: {of: all, except: [old_3, old_3+1]}
    dst: old_3
    may_not_match: true
  - wait_for: {leader: one, is_not: old_3, timeout: 3600ms, may_fail: true}
  - put:
      key: asked
      client: writer
      at: {of: all, except: old_3}
      wait: true
      retry: true
      session: true
      times: 1
      timeout: 1200ms
      may_fail: true
  - restart: all
  - parallel:
      - get:
          key: asked
          client: reader
          at: old_3
          wait: true
          retry: false
          session: true
          times: 1
          timeout: 1200ms
          may_fail: true
      - serial:
          - sleep: 16ms
          - heal: late_3
  - heal: all
  - set: {rate: 29.5}
  - mark: struck_3
  - sleep: 2104ms
  - repeat:
      duration: 36s
      steps:
        - sleep: 120ms
      until: {acknowledged: {by: all, since: struck_3, after: 200ms, at_least: 3}}
  - {name: a_catch_up_is_broken_off, heal: all}
  - restart: all
  - sleep: 2260ms
  - {mark: lagging_4, nodes: follower}
  - fault: kill
    id: fault-10
    target: lagging_4
    restart_after: 4800ms
    machine: up
    may_not_match: true
  - sleep: 4800ms
  - fault: hold
    id: fault-11
    dst: lagging_4
    messages: [install_snapshot]
    may_not_match: true
    duration: 2400ms
  - sleep: 838ms
  - {fault: reset, id: fault-12, target: lagging_4, may_not_match: true}
  - sleep: 1200ms
finish: {converge: true, timeout: 42s}
checks: all
promises: kind
time_limit: 480s
time_scale: 1
scaled_by: 2
deliver_stale: false
log_network: capped
