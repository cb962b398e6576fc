# The grammar that `squall soak` uses for a program that reports no roles. It needs only clients:
# squall guesses the leader from the traffic. docs/reference/grammars.md explains the keys.
grammar: blackbox
description: Faults whose damage a client can see, for a kind that reports nothing.
most_down: all

let: {T: 300ms}

scenario:
  cluster: {nodes: {one_of: [3, 3, 3, 5]}, election_timeout: {min: 0.5T, max: 1T}}
  workload:
    # A lost write shows only if a read comes before the next write of its key.
    mix: {one_of: [{read: 50, put: 30, cas: 20}, {read: 50, put: 50}, {read: 80, put: 20}]}
    keys: 2..8
    # Otherwise clients stay with the leader, and no follower ever sees a read.
    reads_from: {one_of: [leader, any]}
    clients: 6..16
    rate: 100..300
    request_timeout: {one_of: [0.5T, 1T]}
    give_up_after: 3T
  finish: {timeout: 10s}

rules:
  victim: {one_of: [leader, leader, follower, minority]}
  a_while: 1.5T..3T
  downtime: {one_of: [0ms, 0.5T..2T]}
  # Gives the cluster time to elect a leader, and squall time to see which one.
  settle: {sleep: 1.5T..2T}
  cut_the_leader: {fault: partition, isolate: old, in_flight: deliver, duration: 2T..3T}
  depose:
    one_of:
      - {weight: 3, value: $cut_the_leader}
      - {fault: pause, target: old, duration: 2T..3T}
      - {fault: kill, target: old, restart_after: 2T..3T}
  lateness:
    one_of:
      - {weight: 3, value: {fault: reorder, percent: 20..60, latency: 0.1T..0.6T}}
      - {fault: delay, latency: 0.05T..0.3T, distribution: exponential}
  _await_service:
    - mark: begun
    - repeat:
        duration: 50T
        until: {acknowledged: {by: all, since: begun, at_least: 20}}
        required: true
        steps: [{sleep: 0.2T}]

motif_count: 2..4
first: [$_await_service]
# The next motif waits for a cluster that is slow to come back. Its service is not required, since
# a fault of this motif may still be in force.
between:
  - mark: struck
  - {one_of: [{sleep: 0.4T..0.9T}, $settle]}
  - repeat:
      duration: 30T
      until: {acknowledged: {by: all, since: struck, at_least: 3}}
      steps: [{sleep: 0.1T}]
last: [{sleep: 1T}]

motifs:
  # Old requests of the leader arrive after newer ones, the last of them when it can repair nothing.
  reorder_then_depose:
    weight: 6
    steps:
      - {mark: old, nodes: leader}
      - {with: $lateness, src: old, duration: 1.5T}
      - sleep: 0.7T..1.4T
      - $depose
      - sleep: 3T

  # Replies of one term arrive in a later one.
  late_replies:
    weight: 2
    steps:
      - {mark: old, nodes: leader}
      - {fault: delay, dst: old, latency: 2T..4T, duration: 0.3T}
      - sleep: 0.3T
      - $depose
      - sleep: 4T

  depose_the_leader:
    weight: 3
    steps: [{mark: old, nodes: leader}, $depose, {sleep: 3T}]

  # A follower misses entries, and then the leader is gone. It must not win the election.
  backward_follower:
    weight: 3
    steps:
      - {mark: old, nodes: leader}
      - {fault: partition, id: behind, isolate: old+1, duration: 1T}
      - sleep: 1T
      - $depose
      - sleep: 3T

  # Each of two leaders in a row keeps entries that nobody else has.
  rival_tails:
    weight: 2
    steps:
      - repeat:
          times: 2
          steps:
            - {mark: old, nodes: leader}
            - {fault: partition, isolate: old, direction: from, duration: 2T}
            - sleep: 2T..2.5T

  # The leader wakes up and answers its waiting clients before it hears of its successor.
  pause_behind_a_partition:
    weight: 2
    steps:
      - {mark: old, nodes: leader}
      - {fault: partition, isolate: old, duration: 4T}
      - {fault: pause, target: old, duration: 3T}
      - sleep: 4T

  contested_election:
    weight: 2
    steps:
      - {mark: old, nodes: leader}
      - {fault: delay, latency: 0.2T..0.5T, distribution: exponential, duration: 4T}
      - $depose
      - sleep: 4T

  split:
    weight: 2
    steps:
      - one_of:
          - {weight: 3, value: {fault: partition, shape: {one_of: [halves, bridge, majorities_ring]}, duration: 3T}}
          - {fault: partition, isolate: $victim, direction: {one_of: [both, to, from]}, duration: 3T}
      - sleep: 3T

  bad_links:
    weight: 2
    steps:
      - with:
          one_of:
            - $lateness
            - {fault: loss, percent: 5..40}
            - {fault: duplicate, percent: 30..100, latency: 0.05T..2T}
        duration: 3T..6T
      - sleep: 1T

  crash:
    weight: 3
    steps:
      - one_of:
          - {fault: kill, target: $victim, restart_after: $downtime}
          - {fault: kill, target: {one_of: [majority, all]}, restart_after: $downtime}
      - sleep: $a_while

  # A write that was acknowledged too early is gone if a majority loses its power.
  power_loss:
    weight: 3
    steps:
      - {one_of: [~, [{fault: slow_disk, target: all, calls: sync, latency: 0.1T, duration: 1T}, {sleep: 0.5T}]]}
      # Each acknowledged write is on a node of every majority, so such a power loss must meet data.
      - fault: power_loss
        with:
          one_of:
            - {weight: 2, value: {target: all, may_not_match: false}}
            - {target: majority, may_not_match: false}
            - {target: $victim}
        restart_after: $downtime
      - sleep: $a_while

  # Only a bare majority has the newest writes. Its followers lose their power, the leader is cut
  # off, and the backward nodes return.
  commit_by_a_bare_majority:
    weight: 2
    steps:
      - {mark: old, nodes: leader}
      - {fault: partition, id: behind, isolate: {of: minority, except: old}, duration: 1T}
      - sleep: 1T
      - {fault: partition, isolate: old, duration: 4T}
      - {fault: {one_of: [kill, power_loss]}, target: {of: all, except: [old, behind]}, restart_after: 0ms}
      - sleep: 4T
