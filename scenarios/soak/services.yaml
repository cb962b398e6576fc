# SPDX-License-Identifier: Apache-2.0
# The grammar that `squall soak` uses for a service with clerks of its own, such as a solution of the
# key-value lab. Its mistakes show where a clerk retries: after a lost reply, or at a deposed leader.
grammar: services
description: Short runs in which clerks lose their replies and their leaders.
extends: programs

scenario:
  cluster:
    snapshot_threshold: {one_of: [0, 4, 14]}
    # The shim of the lab takes this as leave to hold goroutines back.
    noop_on_election: true
  workload:
    rate: {one_of: [20, 60]}
    keys: 1..2
    # The lab's clerks never give up.
    give_up_after: 200T
  deliver_stale: ~

rules:
  odd_node: {one_of: [~]}  # the lab gives all servers one maxraftstate
  operations:
    one_of:
      - mix: {read: 45, put: 5, append: 50}
      - mix: {read: 70, put: 5, append: 25}
  lost_replies: {fault: loss, percent: 30..100, dst: clients}

motif_count: 1..2
# A service may notice a lost entry only when another one takes its index. So the log goes on before
# the clerks must have finished.
last:
  - heal: all
  - restart: all
  - wait_for: {leader: stable, timeout: 10T}
  - sleep: 1T
  - clients: pause
  - put: {client: last, key: last, times: 12, timeout: 30T}
  - {clients: finish, timeout: 30T}
  - put: {client: last, key: last, timeout: 30T}
  - unless: {snapshot_bytes: {at_most: 0}}
    wait_for: {log_bytes: {at_most: 8000}, timeout: 10T, may_fail: false}

motifs:
  # These need commands that no clerk retries.
  rival_tails: {weight: 0}
  late_requests_to_a_bare_majority: {weight: 0}
  reply_to_an_earlier_leadership: {weight: 0}
  repeated_snapshots: {weight: 0}

  # The clerks repeat what has been executed, perhaps at a node that has only its snapshot.
  replies_are_lost:
    weight: 16
    steps:
      - {with: $lost_replies, id: deaf}
      - sleep: 0.3T..1.5T
      - one_of:
          - ~
          - {fault: kill, target: leader, restart_after: $downtime}
          - {fault: blackout, restart_after: 0ms}
      - heal: deaf
      - sleep: 2T

  # Some clerks wait at the old leader, where other entries then take their indexes. Others ask it
  # when its successor has acknowledged writes.
  clerks_at_a_deposed_leader:
    weight: 16
    steps:
      - $find_leader
      - sleep: 0.3T
      - {one_of: [~, {clients: pause}]}
      - {mark: rest, nodes: {of: all, except: old}}
      - {fault: partition, id: cut, isolate: old}
      - wait_for: $next_leader
      - put: {client: writer, key: k1, times: 1..4, at: rest, timeout: 10T, may_fail: true}
      - clients: resume
      - sleep: 0.3T..1T
      - heal: cut
      - sleep: 1T

  unreliable_network:
    weight: 6
    steps:
      - {fault: unreliable, duration: 3T}
      - sleep: 3T
