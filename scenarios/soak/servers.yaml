# The grammar that `squall soak` uses for an unmodified server. --kind replaces etcd.
grammar: servers
description: The black-box faults, broken connections, wrong clocks and a disk that fails, under each workload of the kind.
extends: blackbox

# Only one node's disk fails, because a server may never start from it again.
let: {frail: {one_of: [n1, n2, n3]}}

scenario:
  cluster: {kind: etcd}
  promises: kind

# A driver may need several round trips for a transaction or a lock.
workloads:
  set: {keys: 1..4}
  transactions: {keys: 2..5, request_timeout: 1T, mix: {one_of: [{read: 50, put: 50}, {read: 70, put: 30}]}}
  locks: {keys: 2..4, ttl: 1s, request_timeout: 1.5T}
  watch: {keys: 1..3}

motifs:
  broken_connections:
    weight: 2
    steps:
      - repeat: {times: 1..4, steps: [{fault: reset, target: $victim}, {sleep: 0.2T..1T}]}

  failing_disk:
    weight: 2
    steps:
      - one_of:
          - {fault: disk_error, target: $frail, calls: {one_of: [sync, write]}, nth: 1..5, duration: 1T}
          - {fault: disk_full, target: $frail, after_bytes: 0..5000, duration: 1T}
      - sleep: 1.5T
      - restart: all
      - sleep: 1T

  damaged_file:
    only_for: data_files
    weight: 2
    steps:
      - {fault: corrupt_file, target: $frail, damage: {one_of: [flip_bit, flip_bit, zero_block, truncate]}, restart_after: 0ms}
      - sleep: $a_while

  one_process:
    only_for: processes
    weight: 5
    steps:
      - one_of:
          - {fault: kill, target: $victim, process: $process, restart_after: 0.5T..3T}
          - {fault: pause, target: $victim, process: $process, duration: 2T..3T}
      - sleep: 3T

  # The date is set wrongly, and later right again. A lease must not notice either.
  date_is_set:
    only_for: clock_jump
    weight: 2
    steps:
      - {fault: clock, target: {one_of: [leader, leader, follower, all]}, jump: {one_of: [-1h, -1m, 1m, 1h]}, duration: 4T..12T}
      - sleep: 2T..12T

  clock_runs_wrong:
    only_for: clock_rate
    weight: 2
    steps:
      - {fault: clock, target: $victim, rate: {one_of: [0.3, 0.7, 1.5, 3]}, with: {one_of: [~, {drift: 1T}]}, duration: 3T..6T}
      - sleep: 1T..4T

  # A leader that acknowledges writes without a majority loses them to its successor.
  adds_to_a_deposed_leader:
    only_for: set
    weight: 4
    steps:
      - {mark: old, nodes: leader}
      - {fault: partition, isolate: old, duration: 4T..6T}
      - sleep: 6T

  # A node that replays its log twice, or from the wrong place, doubles or revives elements.
  recover_twice:
    only_for: set
    weight: 3
    steps:
      - {mark: old, nodes: $victim}
      - repeat: {times: 2, steps: [{fault: {one_of: [kill, power_loss]}, target: old, restart_after: 0ms}, {sleep: 1T..2T}]}

  # Slow commits make transactions overlap, and the leader changes while they are open.
  overlapping_transactions:
    only_for: transactions
    weight: 6
    steps:
      - {mark: old, nodes: leader}
      - {fault: delay, latency: 0.02T..0.1T, distribution: exponential, duration: 4T}
      - sleep: 1T..2T
      - $depose
      - sleep: 3T

  # The old leader returns when each lease that it knows is overdue.
  leader_outlasts_the_leases:
    only_for: locks
    weight: 5
    steps:
      - {mark: old, nodes: leader}
      - one_of:
          - {fault: pause, target: old, duration: 4T..6T}
          - {fault: partition, isolate: old, duration: 4T..6T}
      - sleep: 7T

  # Leases and tokens must come back from the disks.
  restart_with_leases:
    only_for: locks
    weight: 3
    steps: [{fault: kill, target: all, restart_after: 0ms}, {sleep: 4T}]

  # Watchers of a node fall behind, and then reconnect to it or to another one.
  watchers_fall_behind:
    only_for: watch
    weight: 6
    steps:
      - {mark: old, nodes: $victim}
      - {fault: partition, isolate: old, duration: 2T..4T}
      - sleep: 2T
      - one_of: [~, {fault: kill, target: old, restart_after: $downtime}]
      - sleep: 3T
