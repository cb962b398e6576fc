# The grammar that `squall soak` uses for a program that reports its roles, such as a solution of
# the lab. Such a kind reports no events to aim at, and each of its steps costs far more than one of
# squall's own node. So the runs are short, and aim by roles and messages.
grammar: programs
description: Short runs with the faults that a program must survive.
extends: default

let: {T: 300ms}

scenario:
  cluster:
    snapshot_threshold: {one_of: [~, 3, 8]}
  workload:
    rate: {one_of: [5, 15, 40]}
    value_size: 0
    clients: 2..6

rules:
  members: {nodes: {one_of: [3, 3, 5]}}

motif_count: 1..3
swarm: 0
first: [{wait_for: {leader: one, timeout: 10T}}]
between: {sleep: 1ms..1T}
last: [{sleep: 0.5T}]

motifs:
  fault_at_an_event: {weight: 0}
  held_across_an_event: {weight: 0}
  commit_by_a_bare_majority: {weight: 0}
  clocks_apart: {weight: 0}
  new_disk: {weight: 0}
  settings_change: {weight: 0}
  change_of_members: {weight: 0}
  change_then_cut: {weight: 0}
  reply_to_an_earlier_leadership: {weight: 0}
  rival_candidates: {weight: 0}
  blackout_at_a_commit: {weight: 0}
  replies_outlive_the_leadership: {weight: 0}
  install_then_crash: {weight: 0}
  crashes_within_installations: {weight: 0}
  crash_within_a_truncation: {weight: 0}
  crash_within_a_write: {weight: 0}
  transfer_races_a_candidacy: {weight: 0}
  deaf_old_leader: {weight: 0}
  leaders_with_rival_tails: {weight: 0}
  contested_election: {weight: 0}
  power_loss_at_a_disk_call: {weight: 0}

  # Figure 8 of the Raft paper. The leader that returns has entries of its old term alone.
  rival_tails:
    weight: 4
    steps:
      - clients: pause
      - $find_leader
      - {fault: partition, isolate: old}
      - start: {target: old, count: 1..4}
      - {when: $next_leader, fault: partition, isolate: new}
      - start: {target: new, count: 1..2}
      - heal: {nodes: old}
      - wait_for: {leader: one, is_not: new, as: third, timeout: 4T}
      - sleep: 0.3T..0.6T
      - {fault: partition, isolate: third}
      - heal: {nodes: new}
      - wait_for: {leader: one, is_not: third, timeout: 4T}
      - clients: resume
      - sleep: 0.5T
      - heal: all

  # Requests for votes, or their replies, arrive late. Meanwhile voters restart and terms pass.
  late_votes:
    weight: 6
    steps:
      - {one_of: [~, {clients: pause}]}
      - $find_leader
      - {fault: delay, latency: 0.2T..0.8T, distribution: {one_of: [exponential, constant]}, messages: {one_of: [[request_vote], [request_vote_reply], [request_vote, request_vote_reply]]}, with: {one_of: [~, {src: $node}]}, duration: 6T}
      - {one_of: [~, {fault: loss, percent: 100, messages: [append_entries], duration: 5T}]}
      - {fault: kill, target: {one_of: [old, all]}, restart_after: 0ms}
      - repeat:
          times: 2..5
          steps:
            - one_of:
                - sleep: 0.5T..1T
                - {when: {message: {src: $voter, messages: [request_vote_reply]}, timeout: 1T}, fault: kill, target: $voter, restart_after: 0ms}
      - clients: resume
    let: {voter: $node}

  # Old requests reach a follower after newer ones. Then only that follower has what was committed.
  late_requests_to_a_bare_majority:
    weight: 4
    steps:
      - $find_leader
      - {fault: partition, id: behind, isolate: {one_of: [old+1, {of: minority, except: old}]}}
      - {with: $lateness, src: old, duration: 1T}
      - repeat: {times: 2..6, steps: [{start: {target: old, count: 1..3}}, {sleep: 1ms..0.2T}]}
      - {one_of: [~, {fault: loss, percent: 100, src: old, duration: 0.5T}]}
      - $a_moment
      - {fault: partition, isolate: old, in_flight: deliver}
      - {one_of: [~, {fault: kill, target: all, restart_after: 0ms}]}
      - heal: {nodes: behind}
      - wait_for: $next_leader
      - sleep: 0.5T
      - heal: all

  # Replies of one leadership arrive in the same node's next one.
  replies_to_an_earlier_leadership:
    weight: 3
    steps:
      - clients: pause
      - $find_leader
      - {fault: hold, id: late, src: old+1, dst: old, messages: [append_entries_reply]}
      - {fault: partition, id: apart, groups: [[old, old+1]]}
      - start: {target: old, count: 3..8}
      - repeat: {times: 2..4, steps: [{sleep: 0.2T}, $depose, {wait_for: {leader: one, timeout: 3T}}, {start: {target: up}}]}
      - heal: all
      - clients: resume

  # A follower gets a snapshot, and copies of it when it has gone on.
  repeated_snapshots:
    weight: 3
    steps:
      - $find_leader
      - {fault: partition, isolate: old+1, duration: 0.3T}
      - start: {target: old, count: 10..20}
      - {fault: duplicate, percent: 100, latency: 0.1T..1T, src: old, duration: 1T}
      - {fault: partition, isolate: old+2, duration: 2T}
      - sleep: 1T..1.5T
      - $depose
      - sleep: 1T

  # The old leader hears nothing and goes on sending heartbeats. A quorum owes a leader all the same.
  elections_beside_a_deaf_leader:
    steps:
      - heal: all
      - restart: all
      - wait_for: {leader: stable, as: old, timeout: 4T}
      - {fault: partition, isolate: old, direction: to}
      - {fault: partition, isolate: old, direction: from, duration: 2T}
      - sleep: 2.5T
      - {fault: kill, target: {of: all, except: old}, restart_after: 0ms}
      - only_if: {count: {of: connected, at_least: 2}}
        wait_for: {leader: one, timeout: 40T, may_fail: false}
      - heal: all
