# The grammar that `squall soak` uses if it gets no other. docs/reference/grammars.md explains the
# keys.
grammar: default
description: Every fault that Raft must survive, on three to seven nodes with random settings.
most_down: all

let:
  # The longest election timeout. Most times below are multiples of it.
  T: {one_of: [100ms, 100ms, 200ms, 300ms]}
  with:
    one_of:
      # Leases need equal timeouts, and clocks within max_clock_drift.
      - {features: {with: $_leases}, readers: $any_reader, slow_clock: 0.96, fast_clock: 1.04}
      - {features: {with: $_leases, max_clock_drift: 40}, readers: $any_reader, slow_clock: 0.78, fast_clock: 1.25}
      - weight: 8
        value:
          slow_clock: {one_of: [0.3, 0.7]}
          fast_clock: {one_of: [1.5, 3]}
          with:
            one_of:
              - {weight: 2, value: {features: {with: $extensions, reads: read_index}, readers: $any_reader}}
              - {features: {with: $extensions, reads: log, noop_on_election: $coin}, readers: leader}
              - {weight: 2, value: {features: {profile: figure2, node_settings: $odd_node}, readers: leader}}
  # Large values span disk sectors.
  payload:
    one_of:
      - {weight: 4, value: {rate: {one_of: [3, 10, 30, 60, 100, 200]}}}
      - {rate: {one_of: [10, 50]}, value_size: {one_of: [600, 600, 5000]}}

scenario:
  cluster:
    with: [$members, $features]
    election_timeout: {min: 0.5T, max: 1T}
    heartbeat_interval: {one_of: [0.1T, 0.16T, 0.25T, 0.25T]}
    # Every limit is sometimes tiny, so that a short run reaches it.
    max_sessions: {one_of: [~, ~, ~, 1, 3]}
    snapshot_threshold: {one_of: [~, ~, 1, 2..5, 5..15, 60]}
    trailing_entries: {one_of: [0, 0, 1, 3, 1000]}
    snapshot_chunk_bytes: {one_of: [~, 64, 256, 2048]}
    max_snapshot_bytes: {one_of: [{weight: 9, value: ~}, 200..2000]}
    max_append_bytes: {one_of: [~, ~, 1, 100..1000]}
    max_in_flight_bytes: {one_of: [~, ~, ~, 1, 100..2000]}
    max_append_entries: {one_of: [~, 1, 2, 8]}
    max_in_flight: {one_of: [~, ~, 1, 4]}
    max_uncommitted_bytes: {one_of: [{weight: 5, value: ~}, 1, 300, 6000]}
  workload:
    with: [$payload, $operations]
    # With many clients, some still read while the others wait for their writes.
    clients: {one_of: [2..5, 6..24]}
    keys: 1..4
    reads_from: $readers
    request_timeout: {one_of: [0.5T, 1T, 3T]}
    give_up_after: {one_of: [3T, 10T]}
    through_proxy: {one_of: [~, ~, true]}
  deliver_stale: {one_of: [~, true]}
  finish: {timeout: 30s}

# A new rule's name begins with `_`, so that no grammar that extends this one replaces it by chance.
rules:
  coin: {one_of: [true, false]}
  mostly: {one_of: [true, true, false]}
  _leases: {reads: lease, pre_vote: $mostly, check_quorum: $coin}
  any_reader: {one_of: [leader, any]}
  extensions: {pre_vote: $mostly, check_quorum: $coin, leader_stickiness: $coin, node_settings: $odd_node}
  odd_node:
    one_of:
      - {weight: 3, value: ~}
      - {n1: {election_timeout: {min: 0.3T, max: 0.7T}}}
      - {n2: {election_timeout: {min: 0.8T, max: 1.3T}}, n3: {max_append_entries: 1}}
      - {n1: {pre_vote: $coin}, n3: {snapshot_threshold: 7}}
  operations:
    one_of:
      - mix: {read: 40, put: 10, append: 40, cas: 10}
      - mix: {read: 85, put: 5, append: 10}
      - mix: {read: 10, put: 10, append: 70, cas: 10}
      - {type: {one_of: [register, cas, counter, unique_ids, list_append]}, value_size: 0}
  members:
    one_of:
      - {weight: 6, value: {nodes: 3}}
      - {weight: 4, value: {nodes: 5}}
      - {nodes: 4}
      - {weight: 2, value: {nodes: 4..5, voters: [n1, n2, n3]}}
      - {nodes: 3..4, voters: {one_of: [[n1], [n1, n2]]}, learners: [n3]}
      - {nodes: 6..7, voters: [n1, n2, n3, n4, n5], learners: [n6]}

  victim: {one_of: [leader, leader, follower, one, minority]}
  direction: {one_of: [~, ~, ~, to, from]}
  a_while: {one_of: [0.3T..1.5T, 1.5T..5T]}
  downtime: {one_of: [0ms, 0ms..0.2T, 0.5T..4T]}
  a_moment: {one_of: [~, {sleep: 1ms..0.1T}, {sleep: 0.1T..1T}]}
  find_leader: {wait_for: {leader: one, as: old, timeout: 4T}}
  _has_old: {count: {of: old, at_least: 1}}
  next_leader: {leader: one, is_not: old, as: new, timeout: 4T}
  # Messages take long enough for a fault to fall between a request and its reply.
  slow_links: {one_of: [~, {fault: delay, latency: 0.03T..0.12T, jitter: {one_of: [~, 0.03T]}, duration: 4T..10T}]}
  # The same for a fault between a write and its sync.
  _slow_syncs: {one_of: [~, {fault: slow_disk, target: all, calls: sync, latency: 0.02T..0.15T, duration: 4T..10T}]}

  some_links: {one_of: [~, ~, {src: $victim}, {dst: $victim}]}
  some_messages:
    one_of:
      - {weight: 4, value: ~}
      - {kind: request}
      - {weight: 2, value: {kind: reply}}
      - {entries: some}
      - {messages: [append_entries]}
      - {messages: [append_entries_reply]}
      - {messages: [request_vote, pre_vote]}
      - {messages: [request_vote_reply, pre_vote_reply]}
      - {messages: [install_snapshot, install_snapshot_reply, read_index_reply, timeout_now]}
  lateness:
    one_of:
      - {fault: delay, latency: 0.05T..2T}
      - {fault: delay, latency: 0.1T..1T, distribution: exponential}
      - {fault: reorder, percent: 30..80, latency: 0.1T..3T}
      - {fault: duplicate, percent: 30..100, latency: 0.05T..4T}
  message_fault:
    with:
      - one_of:
          - {weight: 5, value: $lateness}
          - {weight: 3, value: {fault: loss, percent: 5..60, burst: {one_of: [~, 4]}}}
          - {fault: corrupt, percent: 5..30}
          - {fault: bandwidth, bytes_per_second: 2000..50000, queue_bytes: 500..5000}
          - {fault: limit_data, bytes: 200..5000}
          - {fault: clog, stall: 0.2T..1.5T}
          - {fault: hold}
          - {fault: unreliable}
          - {fault: long_reordering}
      - $some_links
      - $some_messages
    duration: 2T..8T
  # Needs the variable `who`.
  node_fault:
    one_of:
      - {weight: 3, value: {fault: kill, target: $who, restart_after: $downtime}}
      - {weight: 3, value: {fault: partition, isolate: $who, direction: $direction, duration: $a_while}}
      - {weight: 2, value: {fault: pause, target: $who, duration: $a_while}}
      - {fault: terminate, target: $who, restart_after: $downtime}
      - {fault: slow, target: $who, with: {one_of: [{per_event: 100us..3ms}, {cpu_percent: 10..60}]}, duration: $a_while}
      - {fault: clock, target: $who, rate: {one_of: [$slow_clock, $fast_clock]}, with: {one_of: [~, {jump: -2s}, {jump: 1h}, {drift: 2T}]}, duration: 2T..8T}
  # Needs the variable `who`.
  _outage: {fault: power_loss, target: {one_of: [$who, $who, all]}, model: {one_of: [linux, posix]}, restart_after: $downtime}
  _disk_call: {one_of: [~, {call: sync}, {call: write}, {call: rename}, {call: sync_folder}, {file: "*.new"}]}
  depose:
    one_of:
      - {fault: kill, target: leader, restart_after: $downtime}
      - {fault: partition, isolate: leader, in_flight: deliver, duration: 1T..2T}
      - {fault: pause, target: leader, duration: 1T..2T}
      - transfer: {to: follower, timeout: 1T}
  _lone_follower: {fault: partition, links: [[old, old+1], [old+1, old]], duration: 2T..4T}
  # The moment that a new leader stands, one client writes there and another reads at the old one.
  _ask_both_leaders:
    - {when: {leader: one, is_not: old, as: heir, timeout: 1.5T}, mark: changed}
    - only_if: {count: {of: [old, heir], at_least: 2}}
      serial:
        - put: {client: writer, key: y, at: heir, timeout: 0.5T, may_fail: true}
        - get: {client: reader, key: y, at: old, timeout: 0.3T, may_fail: true}
  asked: {wait: $wait, timeout: 1T..3T}
  wait: $coin
  change:
    one_of:
      - add: {nodes: {one_of: [$node, all]}, with: $asked}
      - add: {nodes: $node, replacing: {one_of: [leader, follower]}, with: $asked}
      - add: {nodes: $node, as: learner, with: $asked}
      - promote: {nodes: $node, with: $asked}
      - demote: {nodes: $victim, with: $asked}
      - remove: {nodes: $victim, with: $asked}

  # An event of a node, and steps that provoke it. They need the id `old`, and `wait: false`.
  _occasion:
    one_of:
      - weight: 4
        value:
          event: {one_of: [timed_out, term_advanced, role_changed, vote_granted, vote_granted, vote_denied]}
          provoke: [{one_of: [$depose, $depose, $_lone_follower]}]
      - weight: 3
        value:
          event: {one_of: [entries_appended, persisted, commit_advanced, applied, read_served, snapshot_taken]}
          provoke: [{one_of: [~, $depose]}, {start: {target: old, count: 1..10}}]
      - weight: 2
        value:
          event: {one_of: [log_truncated, log_truncated, append_rejected]}
          provoke:
            - {fault: partition, isolate: old, duration: 1.5T}
            - start: {target: old, count: 1..10}
      - weight: 3
        value:
          event: {one_of: [progress_changed, snapshot_installed, snapshot_installed, restored]}
          provoke: [{fault: partition, isolate: old+1, duration: 0.3T..1T}, {start: {target: old, count: 5..30}}]
      - {weight: 3, value: {event: config_changed, provoke: [$change]}}
      - {event: transfer, provoke: [{transfer: {to: follower, timeout: 1T}}]}
  # The node that logged the event has the id `actor`.
  _related: {one_of: [actor, actor, actor, actor+1, old, [actor, old], {of: all, except: actor}]}
  # Needs the variable `who`.
  _strike:
    one_of:
      - {weight: 5, value: $node_fault}
      - {weight: 2, value: $_outage}
      - {fault: slow_disk, target: $who, calls: sync, latency: {one_of: [~, 0.1T..1T]}, duration: $a_while}
      - {fault: disk_error, target: $who, calls: all, nth: 1..3, duration: 1T}
      - {with: [$lateness, {one_of: [{src: $who}, {dst: $who}]}], duration: $a_while}
      - {fault: loss, percent: 100, src: $who, with: $some_messages, duration: $a_while}
  _any_type:
    messages:
      - one_of: [request_vote, request_vote_reply, pre_vote, pre_vote_reply, append_entries, append_entries_reply, heartbeat, heartbeat_reply,
                 install_snapshot, install_snapshot_reply, timeout_now, read_index, read_index_reply]
  _exchange:
    one_of:
      - {weight: 2, value: {request: append_entries, reply: append_entries_reply, asker: old}}
      - {request: install_snapshot, reply: install_snapshot_reply, asker: old}
      - {request: request_vote, reply: request_vote_reply, asker: old+1}
      - {request: pre_vote, reply: pre_vote_reply, asker: old+1}
      - {weight: 3, value: {request: read_index, reply: read_index_reply, asker: old+1}}
  _odd_log: {one_of: [longest_log, shortest_log, oldest_log]}
  # Hidden damage shows once the nodes that should not matter are gone: the leader is cut off, any
  # other node tries to lead, however backward, and the clients read everything.
  _expose:
    - wait_for: {leader: one, as: gone, timeout: 2T}
    - heal: all
    - {fault: partition, isolate: gone, duration: 3T}
    - restart: all
    - {one_of: [~, {elect: {node: {one_of: [gone+1, gone+2]}, timeout: 1.2T}}]}
    - race: [{clients: read_all}, {sleep: 2T}]

motif_count: 3..6
swarm: {one_of: [10, 30, 60]}

first:
  - one_of:
      - {weight: 7, value: ~}
      - while_starting:
          - repeat:
              times: 1..2
              steps:
                - {fault: power_loss, target: $node, with: {one_of: [{before: {nth: 1..7}}, {after: {nth: 1..7}}]}, model: {one_of: [linux, posix]}, restart_after: 0ms, timeout: 0.1T}
  - {one_of: [~, {weight: 4, value: {wait_for: {leader: stable, timeout: 10T}}}]}

between:
  one_of:
    - {weight: 3, value: {sleep: 1ms..0.5T}}  # the next motif overlaps this one
    - {weight: 4, value: {sleep: 1T..3T}}
    - [{sleep: 1T..2T}, {heal: all}, {restart: all}, {sleep: 1T..3T}]
    - $_expose

# Some runs leave a quorum in peace for so long that the check `liveness` can judge it.
last:
  one_of:
    - {weight: 3, value: [{heal: all}, {restart: all}, {sleep: 1T}]}
    # All nodes become members first, because a removed node may disturb the others.
    - weight: 2
      value:
        - heal: all
        - restart: all
        - wait_for: {leader: stable, timeout: 10T}  # a deposed one would see nothing to add
        - add: {nodes: all, timeout: 10T}
        - one_of:
            - {weight: 3, value: ~}
            - {fault: kill, target: {one_of: [leader, minority]}}
            - {fault: pause, target: {one_of: [leader, minority]}}
            - {fault: partition, isolate: {one_of: [leader, minority]}, direction: {one_of: [both, to, from]}}
            - {fault: partition, shape: bridge}
            # The quorum depends on a follower that takes long to catch up. A large state slows down all
            # that follows it, so this comes only at the end.
            - weight: 3
              value:
                - wait_for: {leader: stable, as: last, timeout: 4T}
                - {fault: partition, isolate: last+1, duration: 0.4T}
                - start: {target: last, count: 10}
                - race: [{agree: {nodes: 1, value_size: 40000}}, {sleep: 0.1T}]
                - start: {target: last, count: 5}
                - sleep: 0.4T
                - {fault: partition, isolate: {one_of: [last+2, {of: minority, except: [last, last+1]}]}}
            - {fault: slow_disk, target: {one_of: [leader, leader, minority]}}
            - weight: 3
              value: {only_if: {count: {of: followers, at_least: 2}}, fault: corrupt_file, target: one, part: body, damage: {one_of: [flip_bit, flip_bit, zero_block]}, restart_after: 0ms}
        - set: {rate: 10}
        - sleep: 13T
        - sleep: 2600ms
    # A bare quorum: only its nodes are mended, and whatever the others began stays unfinished.
    - weight: 2
      value:
        - one_of: [~, {add: {nodes: $node, wait: false, timeout: 1T}}, {remove: {nodes: $victim, wait: false, timeout: 1T}}]
        - {mark: core, nodes: majority}
        - one_of:
            - {fault: kill, target: {of: all, except: core}}
            - {fault: partition, isolate: {of: all, except: core}, direction: {one_of: [both, both, to, from]}}
        - heal: {nodes: core}
        - {only_if: {count: {of: {of: core, except: up}, at_least: 1}}, restart: core}
        - set: {rate: 10}
        - sleep: 16T
        - sleep: 1s

motifs:
  fault_of_a_node:
    weight: 3
    let: {who: $victim}
    steps: [$node_fault]

  # Any event, any fault, and any node that has to do with the event.
  fault_at_an_event:
    weight: 14
    let: {wait: false, with: $_occasion, who: $_related}
    steps:
      - $slow_links
      - $_slow_syncs
      - repeat:
          times: 1..3
          steps:
            - $find_leader
            - parallel:
                - {when: {event: {type: $event}, as: actor, timeout: 3T}, with: $_strike}
                - serial: $provoke
            - {one_of: [$a_moment, $a_moment, $_ask_both_leaders]}
      - {one_of: [~, ~, $_expose]}

  # Messages of any type wait while any event happens, and perhaps while a node restarts.
  held_across_an_event:
    weight: 8
    let: {wait: false, with: $_occasion, who: $_related}
    steps:
      - $find_leader
      - fault: hold
        id: late
        with: [{one_of: [$_any_type, $_any_type, $some_messages]}, {one_of: [~, {src: $node}, {dst: $node}]}, {one_of: [~, {count: 1..4}]}]
      - {one_of: [~, {sleep: 0.1T..0.5T}]}
      - parallel:
          - wait_for: {event: {type: $event}, as: actor, timeout: 3T}
          - serial: $provoke
      - {one_of: [~, {fault: kill, target: $who, restart_after: 0ms}, $change, [{wait_for: $next_leader}, $depose]]}
      - {one_of: [~, {sleep: 1ms..0.1T}, {sleep: 0.5T..2T}]}
      - {one_of: [~, {release: late, order: {one_of: [~, [1], [2, 1]]}}]}
      - heal: late

  # A new process gets what was meant for the one before it, or the other way round.
  held_across_a_restart:
    weight: 4
    let: {who: $node}
    steps:
      - {one_of: [~, {fault: kill, target: $who, restart_after: 0ms}]}
      - {fault: hold, id: late, with: [{one_of: [{src: $who}, {dst: $who}]}, {one_of: [$_any_type, {kind: reply}, {kind: reply}, ~]}]}
      - {one_of: [~, ~, $depose]}
      - sleep: 0.2T..1T
      - {fault: {one_of: [kill, power_loss]}, target: $who, restart_after: 0ms}
      - sleep: 1ms..1T
      - heal: late

  # A node asks, meets a fault, and asks again. Then the replies to its first requests arrive.
  # Clients give it a reason to ask, and make the first answer out of date.
  stale_reply_to_a_new_request:
    weight: 7
    let:
      wait: false
      with: [$_exchange, $_occasion]
      who: $asker
      # If both requests follow a restart, they may get the same id.
      reboot: {one_of: [[], [{fault: kill, target: $asker, restart_after: 0ms}, {sleep: 0.3T}]]}
    steps:
      - $find_leader
      - $reboot
      - {fault: hold, id: late, dst: $asker, messages: [$reply], count: {one_of: [~, 1..4]}}
      - parallel:
          - wait_for: {message: {dst: $asker, messages: [$reply]}, timeout: 2T}
          - {only_if: $_has_old, get: {client: reader, key: y, at: $asker, timeout: 0.1T, may_fail: true}}
          - {one_of: [~, {serial: $provoke}]}
      - {fault: loss, percent: 100, dst: $asker, entries: some, duration: {one_of: [1ms, 2T, 3T, 4T]}}
      - {only_if: $_has_old, put: {client: writer, key: y, at: old, timeout: 0.1T, may_fail: true}}
      - {one_of: [~, ~, $_strike]}
      - $reboot
      - {one_of: [~, ~, {sleep: 0.1T..2T}]}
      - parallel:
          - {only_if: $_has_old, when: {message: {src: $asker, messages: [$request]}, timeout: 3T}, heal: late}
          - {only_if: $_has_old, get: {client: reader, key: y, at: $asker, timeout: 1T, may_fail: true}}

  # After any event, the node with the oddest log is one of a bare quorum, and tries to lead it.
  bare_quorum_by_its_logs:
    weight: 5
    let: {wait: false, with: $_occasion}
    steps:
      - $find_leader
      - serial: $provoke
      - wait_for: {leader: one, is_not: old, timeout: 0.3T..1.5T}
      - {mark: odd, nodes: $_odd_log}
      - heal: all
      - {fault: partition, isolate: {of: {one_of: [minority, longest_log, odd+1]}, except: odd}, duration: 4T}
      - {one_of: [~, {fault: power_loss, target: all, model: {one_of: [linux, posix]}, restart_after: 0ms}]}
      - restart: all
      - {one_of: [~, {only_if: {count: {of: odd, at_least: 1}}, elect: {node: odd, timeout: 1.2T}}]}
      - race: [{clients: read_all}, {sleep: 2T}]

  # Only a bare majority has the newest entries when its followers meet a fault.
  commit_by_a_bare_majority:
    weight: 4
    let: {who: {of: all, except: [old, behind]}}
    steps:
      - $find_leader
      - {fault: partition, id: behind, isolate: {one_of: [old+1, {of: minority, except: old}]}, duration: 3T}
      - $a_moment
      - {one_of: [~, $_strike]}
      - {when: {event: {type: commit_advanced, by: old}, timeout: 0.5T}, fault: partition, isolate: old, duration: 3T}
      - {one_of: [~, $_outage, {fault: kill, target: $who, restart_after: 0ms}]}
      - heal: {nodes: behind}
      - race: [{clients: read_all}, {sleep: 2T}]

  # Most voters are removed at once, and the leader is cut off during that change.
  split_within_a_change:
    weight: 3
    steps:
      - $find_leader
      - {fault: delay, latency: 0.03T..0.1T, duration: 2T}
      - start: {target: old, count: 1..3}
      - sleep: 1ms..0.1T
      - only_if: {count: {of: {of: old, except: n3}, at_least: 1}}  # new_disk wipes n3, so it must not be a sole voter
        remove: {nodes: {of: all, except: {one_of: [old, [old, old+1]]}}, wait: false, timeout: 1T}
      - {one_of: [~, {sleep: 1ms..0.3T}]}
      - {fault: partition, isolate: old, direction: {one_of: [from, both]}, duration: 3T}
      - $_ask_both_leaders
      - sleep: 2T
      - add: {nodes: all, timeout: 3T}

  # The clocks are as far apart as the settings allow.
  clocks_apart:
    weight: 3
    steps:
      - $find_leader
      - {fault: clock, target: old, rate: $slow_clock, duration: 5T}
      - {fault: clock, target: {of: all, except: old}, rate: $fast_clock, duration: 5T}
      - sleep: 0.3T
      - one_of:
          - {fault: partition, isolate: old, duration: 2T}
          - [$_lone_follower, {sleep: 0.3T..1T}, {fault: partition, isolate: old, duration: 2T}, {fault: kill, target: {of: all, except: [old, old+1]}, restart_after: 0ms}]
      - $_ask_both_leaders

  # Raft allows a new disk only to a node that nobody counts on. The race ends if n3 stays a member.
  new_disk:
    weight: 2
    steps:
      - heal: all
      - restart: all
      - race:
          - sleep: 10T
          - serial:
              # A node that missed its own removal would still count on n3.
              - add: {nodes: all, timeout: 20T, may_fail: false}
              - remove: {nodes: n3, timeout: 20T, may_fail: false}
              - wait_for: {converged: true, timeout: 20T, may_fail: false}
              - {fault: wipe, target: n3, restart_after: 0ms}
      # While it catches up, n3 passes through old configurations, in which it must not be elected.
      - add: {nodes: n3, as: learner, timeout: 50T}
      - wait_for: {converged: true, timeout: 50T}
      - one_of: [~, {promote: {nodes: n3, with: $asked}}]

  settings_change:
    steps:
      - {mark: changed, nodes: one}
      - set: {target: changed, snapshot_threshold: {one_of: [0, 1, 20]}, max_append_entries: 1..4}
      - {fault: terminate, target: changed, restart_after: 0ms}

  # A client repeats one request at another node, while its first attempt may still commit.
  request_repeated_elsewhere:
    steps:
      - $find_leader
      - {one_of: [~, {disconnect: old+1}]}
      - {only_if: {leader: one}, submit: 1..3}
      - choose:
          - put: {key: x, wait: false, timeout: 2T, may_fail: true}
          - append: {key: x, wait: false, timeout: 2T, may_fail: true}
          - cas: {key: x, from: "", wait: false, timeout: 2T, may_fail: true}
      - {fault: partition, isolate: old, direction: {one_of: [both, to]}, duration: 2T}
      - {only_if: {operation: {is: open}}, resend: {at: $node}}
      - sleep: 2.1T
      - get: {key: x, timeout: 1T, may_fail: true}
      - heal: all

  fault_of_messages:
    weight: 4
    steps: [$message_fault]

  split:
    weight: 2
    steps:
      one_of:
        - {weight: 3, value: {fault: partition, shape: {one_of: [halves, bridge, majorities_ring, primaries, random]}, duration: 2T..6T}}
        - {fault: swizzle, interval: 0.3T..1T}

  change_of_members:
    weight: 2
    steps: [$change, {one_of: [~, $change]}]

  fault_on_a_faulted_node:
    weight: 2
    let: {who: {one_of: [old, old, old+1]}}
    steps: [$find_leader, $node_fault, $a_moment, $node_fault]

  # The old leader returns with a long tail of entries that nobody else has.
  leader_cut_killed_and_back:
    weight: 2
    steps:
      - $find_leader
      - {fault: partition, isolate: old, duration: 2T..3T}
      - start: {target: old, count: 1..30}
      - sleep: 1T..2T
      - {one_of: [~, {fault: kill, target: old, restart_after: 0ms..1T}]}
      - {one_of: [~, [{sleep: 0.1T..1T}, $depose]]}

  # Two leaders each append entries that reach nobody. A third leader spreads one of these tails and
  # is cut off in turn, so that the owner of the other tail can win (Figure 8 of the paper).
  leaders_with_rival_tails:
    weight: 3
    let: {tail: {one_of: [1, 1..6]}, slow: {fault: delay, latency: 0.02T..0.05T}}
    steps:
      - $find_leader
      - $slow
      - {fault: partition, isolate: old}
      - start: {target: old, count: $tail}
      - {when: $next_leader, heal: all}
      - {fault: partition, isolate: new}
      - $slow
      - start: {target: new, count: $tail}
      - wait_for: {leader: stable, as: third, timeout: 4T}
      - {when: {event: {type: commit_advanced, by: third}, timeout: 0.5T}, heal: all}
      - {fault: partition, isolate: third, duration: 3T}
      - sleep: 2T

  short_terms:
    weight: 2
    steps:
      - $slow_links
      - repeat:
          times: 3..7
          steps:
            - {when: {leader: one, as: old, timeout: 3T}, start: {target: old, count: 1..3}}
            - $a_moment
            - $depose

  # Requests and replies of one term arrive in a later one, often at the same leader.
  reorder_across_an_election:
    weight: 4
    steps:
      - {with: [$lateness, $some_messages], duration: 5T..10T}
      - repeat: {times: 1..4, steps: [{sleep: 0.3T..2T}, $depose]}

  # A follower acknowledges entries that a later leader overwrites. The acknowledgement arrives when
  # the first leader leads again.
  reply_to_an_earlier_leadership:
    steps:
      - $find_leader
      - {fault: hold, src: old+1, dst: old, duration: 5T}
      - {fault: partition, groups: [[old, old+1]], duration: 2T}
      - start: {target: old, count: 5..40}
      - sleep: 0.3T
      - {fault: partition, isolate: old+1, direction: to, duration: 6T}
      - {fault: freeze_timers, target: old+1, duration: 6T}
      - sleep: 2.2T
      - transfer: {to: old, timeout: 1T}
      - {one_of: [~, {fault: loss, percent: 100, dst: old+2, entries: some, duration: 3T}]}
      - start: {target: old, count: 40}
      - sleep: 2.5T
      - $depose

  # Slow votes make several candidates in one term. Voters crash between two requests.
  contested_election:
    weight: 3
    steps:
      - {fault: delay, latency: 0.2T..0.8T, distribution: exponential, messages: {one_of: [[request_vote], [request_vote_reply], [request_vote, request_vote_reply]]}, duration: 6T..10T}
      - repeat:
          times: 2..4
          steps:
            - $depose
            - one_of:
                - sleep: 1T..2T
                - [{when: {event: {type: vote_granted, by: $voter}, timeout: 2T}, sleep: 2ms}, {fault: kill, target: $voter, restart_after: 0ms}, {sleep: 1T}]
    let: {voter: $node}

  # Two timers fire at once. The requests of the second candidate arrive when the voters have voted,
  # and perhaps have heard the winner or restarted. Then clients ask both candidates.
  rival_candidates:
    weight: 4
    let: {voters: {of: all, except: [old+1, old+2]}}
    steps:
      - heal: all
      - restart: all
      - $find_leader
      - {fault: partition, links: [[old+1, old+2], [old+2, old+1]], duration: 3T}
      - {fault: delay, src: old+2, messages: [request_vote], latency: 0.2T..0.3T, duration: 2T}
      - {fault: freeze_timers, target: [old+1, old+2], duration: 1.1T}
      - {fault: freeze_timers, target: $voters, duration: 3T}
      - {fault: kill, target: old, restart_after: 0ms}
      - sleep: 1T
      - {fault: loss, percent: 100, with: {one_of: [{entries: some}, {messages: [append_entries]}]}, duration: 0.5T}
      - {fault: slow_disk, target: $voters, calls: sync, latency: 0.03T, duration: 0.2T}
      - wait_for: {leader: one, timeout: 0.3T}
      - {one_of: [~, {weight: 4, value: {fault: power_loss, target: $voters, restart_after: 0ms}}]}
      - sleep: 0.4T
      - {only_if: $_has_old, put: {client: writer, key: y, at: old+1, timeout: 0.5T, may_fail: true}}
      - {only_if: $_has_old, get: {client: reader, key: y, at: old+2, timeout: 0.5T, may_fail: true}}

  # A candidate reaches one voter, and hears each of its replies twice.
  repeated_votes_in_a_minority:
    steps:
      - $find_leader
      - {fault: duplicate, percent: 100, kind: reply, duration: 3T}
      - {fault: partition, groups: [[old+1, old+2]], duration: 3T}
      - sleep: 2T

  # The followers must have an acknowledged entry on their disks, because the leader stays away.
  blackout_at_a_commit:
    steps:
      - repeat:
          times: 2..4
          steps:
            - $find_leader
            - sleep: 0.5T
            - {when: {event: {type: commit_advanced, by: old}, timeout: 1T}, fault: kill, target: all, restart_after: 0ms}
            - {fault: partition, isolate: old, duration: 1.2T}

  # The leader wakes up and answers its waiting clients before it hears of its successor.
  pause_then_heal:
    weight: 2
    steps:
      - $find_leader
      - {one_of: [~, [{fault: delay, dst: old, kind: reply, latency: 0.2T..3T, duration: 1T}, {sleep: 0.3T}]]}
      - {fault: partition, isolate: old, in_flight: deliver, duration: 3T..5T}
      - {one_of: [~, {fault: pause, target: old, duration: 1.5T..3T}]}
      - sleep: 3T

  # Replies to old heartbeats arrive after another leader has written, and after new reads.
  replies_outlive_the_leadership:
    weight: 2
    steps:
      - $find_leader
      - {fault: hold, dst: old, kind: reply, duration: 4T}
      - sleep: 0.3T
      - {fault: freeze_timers, target: old, duration: 4T}
      - {fault: partition, isolate: old, in_flight: deliver, duration: 4T}
      - sleep: 4T

  # The old leader hears nothing and goes on sending heartbeats. Then its successor fails.
  deaf_old_leader:
    steps:
      - $find_leader
      - {fault: partition, isolate: old, direction: to}
      - {fault: partition, isolate: old, direction: from, duration: 1.5T}
      - wait_for: $next_leader
      - {fault: partition, isolate: new}
      - sleep: 2T
      - sleep: 600ms
      - heal: all

  leader_keeps_one_follower:
    weight: 2
    steps:
      - $find_leader
      - one_of:
          - {fault: partition, groups: [[old, old+1]], duration: 3T..6T}
          - {fault: partition, links: [[old, old+1], [old+1, old]], duration: 3T..6T}
      - start: {target: old, count: 1..5}
      - sleep: 1T..3T

  change_then_cut:
    weight: 2
    let: {wait: false, who: old}
    steps:
      - $slow_links
      - {one_of: [~, $depose]}
      - {when: {leader: one, as: old, timeout: 4T}, fault: loss, percent: 100, src: old, entries: some, dst: {one_of: [all, majority]}, duration: 1ms..2T}
      - $change
      - $node_fault
      - {when: $next_leader, with: $change}

  install_then_crash:
    weight: 2
    steps:
      - $_slow_syncs
      - $find_leader
      - {fault: partition, id: behind, isolate: old+1, duration: 1T}
      - start: {target: old, count: 20..70}
      - {one_of: [~, {with: $lateness, messages: [install_snapshot, install_snapshot_reply], duration: 4T}]}
      - when: {event: {type: {one_of: [snapshot_installed, restored]}, by: behind}, timeout: 3T}
        with: {one_of: [{sleep: 2T}, {weight: 3, value: {fault: kill, target: {one_of: [behind, behind, old]}, restart_after: $downtime}}]}

  # Only some of these crashes fall between the write of the snapshot and that of the log.
  crashes_within_installations:
    steps:
      - $find_leader
      - repeat:
          times: 3..6
          steps:
            - {fault: partition, isolate: old+1, duration: 0.3T}
            - start: {target: old, count: 20}
            - {when: {event: {type: snapshot_installed, by: old+1}, timeout: 1T}, fault: kill, target: old+1, restart_after: 0ms}

  crash_within_a_truncation:
    steps:
      - $find_leader
      - {fault: partition, isolate: old, duration: 2T}
      - start: {target: old, count: 1..30}
      - {when: {event: {type: log_truncated, by: old}, timeout: 4T}, fault: kill, target: old, restart_after: $downtime}

  crash_within_a_write:
    weight: 3
    let: {writer: $node}
    steps:
      - {one_of: [~, $depose]}
      - repeat:
          times: 1..3
          steps:
            - when: {event: {type: {one_of: [entries_appended, entries_appended, commit_advanced, snapshot_taken, term_advanced]}, by: $writer}, timeout: 2T}
              fault: kill
              target: {one_of: [$writer, $writer, all]}
              restart_after: 0ms..0.3T

  transfer_races_a_candidacy:
    steps:
      - $find_leader
      - one_of:
          - {with: $lateness, messages: [timeout_now, request_vote], duration: 3T}
          - {fault: loss, percent: 100, messages: [timeout_now], duration: 3T}
      - {fault: partition, links: [[old, old+2]], duration: 2T}
      - sleep: 0.3T..0.8T
      - transfer: {to: old+1, timeout: 2T}

  flapping_links:
    steps:
      one_of:
        - {fault: partition, shape: random, interval: 0.3T..1.5T, in_flight: {one_of: [cut, deliver]}, duration: 4T..10T}
        - repeat: {times: 3..6, steps: [{fault: partition, isolate: $node, direction: $direction, duration: 0.3T..0.9T}, {sleep: 1T}]}

  rolling_restart:
    steps:
      one_of:
        - {fault: rolling_restart, restart_after: 0ms..0.5T}
        - {for_each: all, as: each, steps: [{fault: kill, target: each, restart_after: 0ms}, $a_moment]}

  everybody_down_at_once:
    steps:
      one_of:
        - {fault: kill, target: {one_of: [all, majority, followers]}, restart_after: $downtime}
        - {fault: {one_of: [blackout, blackout, restart_all]}, restart_after: $downtime}

  power_loss:
    weight: 3
    let: {who: $victim}
    steps:
      - repeat: {times: 1..3, steps: [$_outage, {sleep: 1T..2T}]}

  # The burst gives the disks work, and snapshots if the threshold is low.
  power_loss_at_a_disk_call:
    weight: 3
    let: {who: {one_of: [old, old+1]}, point: {with: $_disk_call, nth: {one_of: [1, 1..4]}}}
    steps:
      - repeat:
          times: 1..3
          steps:
            - $find_leader
            - parallel:
                - {with: [$_outage, {one_of: [{before: $point}, {after: $point}]}], by: $who, timeout: 2T}
                - start: {target: old, count: 1..30}

  # A killed process leaves unsynced data in the cache. Its successor must sync that data.
  disk_fails_then_power:
    weight: 3
    let: {who: {one_of: [old, old+1]}}
    steps:
      - $find_leader
      - one_of:
          - {weight: 3, value: {fault: disk_error, target: $who, calls: sync, nth: 1..3, duration: 1T}}
          - {fault: disk_error, target: $who, calls: {one_of: [write, all]}, percent: 20..100, duration: 1T}
          - {weight: 2, value: {fault: disk_full, target: $who, after_bytes: 0..2000, duration: 1T}}
          - [{fault: disk_error, target: $who, calls: read, nth: 1..2, duration: 1T}, {fault: kill, target: $who, restart_after: 0ms}]
      - start: {target: old, count: 1..10}
      - sleep: 1.1T
      - restart: all
      - sleep: 1ms..1T
      - $_outage

  slow_disks:
    weight: 2
    let: {who: {one_of: [$victim, followers, all]}}
    steps:
      - {fault: slow_disk, target: $who, calls: {one_of: [sync, write, all]}, latency: {one_of: [~, 0.02T..0.3T, 0.3T..2T]}, duration: $a_while}
      - {one_of: [~, [{sleep: 0.1T..1T}, $_outage]]}
