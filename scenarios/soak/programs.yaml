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
  deliver_stale: true

rules:
  members: {nodes: {one_of: [3, 3, 3, 4, 5, 5]}}
  # All logs are equal, and stay so.
  calm: [{heal: all}, {restart: all}, {clients: pause}, {wait_for: {leader: stable, as: old, timeout: 4T}}, {sleep: 0.2T}]

motif_count: 1..3
swarm: 0
first: [{wait_for: {leader: one, timeout: 10T}}]
between: {sleep: 1ms..1T}
last: [{sleep: 0.5T}]

motifs:
  fault_at_an_event: {weight: 0}
  held_across_an_event: {weight: 0}
  commit_by_a_bare_majority: {weight: 0}
  stale_reply_to_a_new_request: {weight: 0}
  bare_quorum_by_its_logs: {weight: 0}
  split_within_a_change: {weight: 0}
  clocks_apart: {weight: 0}
  new_disk: {weight: 0}
  settings_change: {weight: 0}
  change_of_members: {weight: 0}
  change_then_cut: {weight: 0}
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

  # The old leader returns with entries of its own, and its successor is gone. If that one has
  # committed nothing, this is Figure 8 of the Raft paper.
  rival_tails:
    weight: 4
    steps:
      - $calm
      - {fault: partition, isolate: old}
      - start: {target: old, count: 1..6}
      - one_of:
          - [{when: $next_leader, fault: partition, isolate: new}, {start: {target: new, count: 1..2}}]
          - [{when: $next_leader, start: {target: new}}, {sleep: 0.2T}, {fault: partition, isolate: new}]
      - heal: {nodes: old}
      - wait_for: {leader: stable, is_not: new, as: third, timeout: 4T}
      - sleep: 0.2T..0.4T
      - {fault: partition, isolate: third}
      - heal: {nodes: new}
      - wait_for: {leader: stable, is_not: third, timeout: 4T}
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

  # Two nodes ask for votes in one term. The second asks when the first has won, and perhaps when
  # the voters have restarted.
  rival_candidates:
    weight: 4
    let: {rivals: [old+1, old+2]}
    steps:
      - $calm
      - {fault: loss, percent: 100, src: [old, old+1, old+2], dst: $rivals, messages: [append_entries]}
      - {fault: loss, percent: 100, id: deaf, src: $rivals, dst: $rivals, messages: [request_vote]}
      - wait_for: $next_leader
      - {only_if: {count: {of: old, at_least: 1}}, heal: deaf}
      - {one_of: [~, {fault: kill, target: {of: all, except: $rivals}, restart_after: 0ms}]}
      - sleep: 0.6T
      - heal: all
      - clients: resume

  # A follower acknowledges entries that a later leader overwrites. The acknowledgement arrives when
  # the first leader leads again.
  reply_to_an_earlier_leadership:
    weight: 3
    steps:
      - $calm
      - {fault: hold, src: old+1, dst: old, messages: [append_entries_reply]}
      - {fault: partition, id: apart, groups: [[old, old+1]], duration: 2T}
      - start: {target: old, count: 3..8}
      - sleep: 1.5T
      - start: {target: {of: all, except: old}}
      - sleep: 0.8T
      - {fault: loss, percent: 100, src: {of: all, except: old}, messages: [request_vote]}
      - {fault: kill, target: {of: leader, except: old}, restart_after: 0ms}
      - wait_for: {leader: one, is: old, timeout: 4T}
      - {one_of: [~, {start: {target: old, count: 1..8}}]}
      - heal: all
      - clients: resume

  # A follower gets a snapshot, and copies of it when it has gone on.
  repeated_snapshots:
    weight: 4
    steps:
      - $calm
      - {with: {one_of: [{fault: partition, isolate: old+1}, {fault: hold, dst: old+1}]}, duration: 0.2T}
      - repeat: {times: 3..5, steps: [{start: {target: old, count: 1..5}}, {sleep: 0.02T}]}
      - {fault: duplicate, percent: 100, latency: 0.4T, messages: [install_snapshot], duration: 0.4T}
      - sleep: 0.3T
      - {fault: partition, isolate: old+2, duration: 0.8T}
      - start: {target: old, count: 1..2}
      - sleep: 0.5T
      - $depose
      - clients: resume
      - sleep: 1.5T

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
      - only_if: {term_changed: old}  # else the followers were more patient than the partition
        unless: {count: {of: connected, at_most: 1}}
        wait_for: {leader: one, timeout: 40T, may_fail: false}
      - heal: all
