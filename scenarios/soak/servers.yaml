# The grammar that `squall soak` uses for an unmodified server. --kind replaces etcd.
grammar: servers
description: The black-box faults, snapshots, membership changes, maintenance, broken connections, wrong clocks and a disk that fails, under each workload of the kind.
extends: blackbox

let:
  # A server has fixed times of its own, such as those of its retries. Some end within an election
  # timeout only if that is long.
  T: {one_of: [{weight: 6, value: 300ms}, 600ms]}
  # Only one node's disk fails, because a server may never start from it again.
  frail: {one_of: [n1, n2, n3]}

scenario:
  # A kind gets only those settings that its file lists.
  cluster:
    kind: etcd
    # Five nodes cost twice as much.
    nodes: {one_of: [{weight: 5, value: 3}, 5]}
    snapshot_threshold: {one_of: [~, {weight: 4, value: 5..15}, {weight: 2, value: 10..50}, 50..300]}
    pre_vote: {one_of: [{weight: 5, value: ~}, false]}
  # Operations take most of the processor time, so a low rate buys more faults.
  workload:
    rate: {one_of: [{weight: 6, value: 25..60}, 100..250]}
    value_size: {one_of: [{weight: 4, value: ~}, 500..16000]}
    with: {one_of: [{weight: 6, value: ~}, {through_proxy: true}, {remote_drivers: true}]}
    abandon: {one_of: [~, 0, 2..10]}
  finish: {timeout: 35T}
  promises: kind

focus: 2..4
motif_count: 3..5

# A driver may need several round trips for a transaction or a lock.
workloads:
  set: {keys: 1..4}
  transactions: {keys: 2..5, request_timeout: 1T, mix: {one_of: [{read: 50, put: 50}, {read: 70, put: 30}]}}
  locks: {keys: 2..4, ttl: 1s, request_timeout: 1.5T}
  # A kind gets only those keys that it can serve. Each seed leaves some out, so that a frequent bug
  # does not hide a rare one.
  watch:
    keys: 1..3
    rate: 60..150  # half of the operations are polls
    deletes: {one_of: [~, {weight: 3, value: 30..60}]}
    jumps: {one_of: [~, {weight: 3, value: 10..40}]}
    progress_requests: {one_of: [~, 10..50]}
    slow_reads: {one_of: [~, ~, 10..50]}
  queue:
    keys: 2..3
    ttl: 1T
    request_timeout: 1T
    value_size: {one_of: [~, ~, {weight: 3, value: 300..3000}, 20000..60000]}
    administration:
      trim: {one_of: [0, 2, 5]}
      purge: {one_of: [0, 0, 1]}
      delete: {one_of: [0, 0, 1]}
      scale: {one_of: [0, 1, 3]}
      remove_peer: {one_of: [0, 3]}

rules:
  # The commonest crash leaves the machine up, so that its peers' connections are refused. A machine
  # that is down leaves them waiting.
  _kill: {fault: kill, machine: {one_of: [~, ~, down]}}
  depose:
    one_of:
      - {weight: 3, value: $cut_the_leader}
      - {fault: pause, target: old, duration: 2T..3T}
      - {weight: 2, value: {with: $_kill, target: old, restart_after: 2T..3T}}
  _restart_any:
    - {with: $_kill, target: {one_of: [leader, leader, follower, one, minority]}, restart_after: $downtime}
    - sleep: 0.1T..3T
  _disk_point:
    with:
      one_of:
        - {nth: {one_of: [1..8, 1..40]}}
        - {call: {one_of: [write, sync]}, nth: 1..10}
        - {call: {one_of: [create, rename, sync_folder]}, nth: 1..3}
  _at_a_disk_call: {fault: power_loss, with: {one_of: [{before: $_disk_point}, {after: $_disk_point}]}, timeout: 2T}
  # A server puts a file in place by a rename, and the sync of its folder makes that count.
  _stage: {call: {one_of: [rename, rename, sync_folder]}, nth: 1..3}
  _while_replacing_a_file: {fault: power_loss, with: {one_of: [{before: $_stage}, {after: $_stage}]}, timeout: 3T, restart_after: 0ms}
  _event:
    one_of:
      - {weight: 3, value: {type: printed, new: true, nth: 1..4}}
      - {type: printed, nth: 1..12}
      - {type: disk_call, with: {one_of: [{new: true}, {text: sync of, nth: 1..10}, {nth: 1..30}]}}
  # Needs the variable `who`.
  _strike:
    one_of:
      - {weight: 3, value: {with: {one_of: [$_kill, {fault: power_loss}, {fault: power_loss}]}, target: $who, restart_after: $downtime}}
      - {fault: pause, target: $who, duration: $a_while}
      - {fault: partition, isolate: $who, direction: {one_of: [both, to, from]}, duration: $a_while}
      - {fault: hold, with: {one_of: [{src: $who}, {dst: $who}]}, duration: $a_while}
      - {fault: reset, target: $who}
      - {fault: slow_disk, target: $who, calls: sync, latency: 0.2T..1T, duration: $a_while}
  # Just long enough for an election timer to fire, so that the next one meets its consequences.
  _moment: 0.6T..1.2T
  _jab:
    - one_of:
        - {with: {one_of: [$_kill, {fault: power_loss}]}, target: {one_of: [leader, $node]}, restart_after: 0ms}
        - {fault: pause, target: $node, duration: $_moment}
        - {weight: 2, value: {fault: partition, isolate: {one_of: [leader, $node]}, direction: {one_of: [both, to, from]}, duration: $_moment}}
        - {weight: 3, value: {fault: hold, with: {one_of: [{src: $node}, {dst: $node}]}, duration: $_moment}}
        - {fault: reset, target: $node}
    - sleep: 0.1T..0.6T
  _jabs: [$_jab, $_jab, $_jab, $_jab]
  # A node's damage shows once it leads. So the other followers fall behind, and the leader is cut
  # off. Needs the variable `who`.
  _let_it_lead:
    - $settle
    - {mark: gone, nodes: leader}
    - {fault: partition, isolate: {of: all, except: [gone, $who]}, duration: 0.4T}
    - sleep: 0.4T
    - {fault: partition, isolate: {of: gone, except: $who}, duration: 3T}
    - sleep: 3T
  _maintain: {run: {action: $action, timeout: 3T}}
  # Needs the variable `who`.
  _slow_maintenance:
    - {fault: slow_disk, target: $who, calls: sync, latency: 0.1T..0.5T, duration: 3T}
    - parallel:
        - run: {action: $one_action, target: $who, timeout: 4T}
        - run: {action: $another_action, target: $who, timeout: 4T}
        - serial:
            - sleep: 1ms..0.2T
            - {one_of: [{weight: 4, value: ~}, {transfer: {to: $node, timeout: 1T}}, [{sleep: 0.1T..1T}, $_strike]]}
  _once: {key: asked, retry: false, may_fail: true, timeout: 1T}
  _write_elsewhere:
    - wait_for: {leader: one, is_not: old, timeout: 3T}
    - put: {client: writer, key: asked, at: {of: all, except: old}, may_fail: true, timeout: 1T}
  # A node misses so much that it may need a snapshot, and returns as the steps end. An open connection
  # would deliver the old entries after all. Needs the variables `who` and `absence`.
  _fall_behind:
    - one_of:
        - {with: $_kill, target: $who, restart_after: $absence}
        - [{fault: reset, target: $who}, {fault: partition, isolate: $who, duration: $absence}]
    - parallel:
        - sleep: $absence
        # Many servers keep old entries only in memory.
        - serial:
            - sleep: 2T
            - {one_of: [~, ~, {fault: kill, target: {of: all, except: $who}, restart_after: 0ms}]}
  # Without `wire`, the reset strikes at a random moment of the transfer.
  _break_the_snapshot:
    - {fault: hold, messages: [install_snapshot], dst: $who, after: {one_of: [~, 1]}, duration: 2T}
    - sleep: 0.3T..1.5T
    - {fault: reset, target: $who}
  _wait_if_unavailable:
    - set: {rate: 60}
    - mark: watched
    - sleep: 2T
    - set: {rate: 10}
    - {unless: {gap: {since: watched, at_most: 0.5T}}, sleep: 34T}
  _slow_quorum:
    one_of:
      - {weight: 2, value: {fault: delay, latency: 0.03T..0.1T, duration: 5T}}
      - {fault: slow_disk, target: all, calls: sync, latency: 0.05T..0.15T, duration: 4T}

first:
  - one_of:
      - {weight: 2, value: ~}
      - while_starting: [{with: $_at_a_disk_call, target: $frail}]
      # Most calls change nothing that lasts. A sync makes one stage of the start durable.
      - while_starting: [{fault: power_loss, target: $frail, after: {call: {one_of: [sync, sync_folder]}, nth: 1..5}, timeout: 2T}]
  - $_await_service

# Idle time is expensive on a server, so the next motif usually begins as soon as the cluster serves.
between:
  - mark: struck
  - {one_of: [{weight: 5, value: {sleep: 0.2T..0.7T}}, $settle]}
  - repeat:
      duration: 30T
      until: {acknowledged: {by: all, since: struck, at_least: 3}}
      steps: [{sleep: 0.1T}]

# A later fault would repair what these look for. The other faults end before the grace period does,
# so only a long absence shows a failover that never comes. Few requests suffice for that.
last:
  - one_of:
      - one_of:
          - ~
          # The heir raises its term, and nobody learns of it. It must find its way back.
          - - {name: a_transfer_comes_to_nothing, heal: all}
            - restart: all
            - set: {rate: 2}
            - $settle
            - {mark: heir, nodes: follower}
            - {fault: partition, isolate: heir, direction: from}
            - transfer: {to: heir, timeout: 1T}
            - {fault: reset, target: heir}
            - sleep: 2T
      - weight: 4
        value:
          - {name: a_minority_stays_away, heal: all}
          - restart: all
          - set: {rate: 10}
          - $settle
          # A quorum must follow the members. The frail node goes first, and three voters remain.
          - one_of:
              - {weight: 2, value: ~}
              - - {mark: weak, nodes: $frail}
                - {only_if: {count: {of: followers, at_least: 3}}, remove: {nodes: weak, timeout: 10T}}
                - {only_if: {count: {of: followers, at_least: 3}}, remove: {nodes: weak+1, timeout: 10T}}
                - $settle
          - {mark: away, nodes: {one_of: [leader, leader, leader, follower]}}
          - one_of:
              - [{one_of: [{with: $_kill, target: away}, {fault: pause, target: away}]}, {sleep: 3T}]
              - [{fault: partition, isolate: away}, {sleep: 2T},
                 {when: {leader: one, is_not: away, timeout: 5T}, sleep: 1T}, {only_if: {leader: two}, sleep: 20T}]
          - {one_of: [~, {weight: 3, value: {transfer: {to: away, timeout: 1T}}}]}
          # A cluster that serves again seldom stops later, so only some seeds wait for that.
          - {one_of: [{weight: 5, value: $_wait_if_unavailable}, {sleep: 36T}]}
      - weight: 2
        value:
          - {name: a_catch_up_is_broken_off, heal: all}
          - restart: all
          - $settle
          - {mark: lagging, nodes: follower}
          - {with: $_kill, target: lagging, restart_after: 2T}
          - set: {rate: 200}
          - sleep: 2T
          - set: {rate: 10}
          - {fault: hold, messages: [install_snapshot], dst: lagging, duration: 2T}
          - sleep: 0.5T..1.5T
          - {fault: reset, target: lagging}
          - sleep: 1T

# With --upgrade-from. The old version leaves snapshots, which the new one must read and send.
upgrade:
  before:
    - {name: the_old_version_makes_snapshots, heal: all}
    - restart: all
    - {fault: kill, target: follower, restart_after: 3T}
    - sleep: 5T
  node:
    - {name: upgrade, set: {target: $next, kind: $newer}}
    - {fault: {one_of: [terminate, terminate, kill]}, target: $next}
    - sleep: 1ms..3T
    - restart: all
    - {one_of: [~, $settle]}
  after:
    - {name: the_new_version_restarts, heal: all}
    - restart: all
    - sleep: 4T
    - {fault: {one_of: [rolling_restart, restart_all, blackout]}, restart_after: 0ms}
    - sleep: 3T

motifs:
  # One direction of a link waits while a node is away, and arrives just after a request to that
  # node. If its peer has lagged before, it holds retries and late replies too. The other clients
  # keep quiet, because their older requests would use up those replies.
  held_across_an_absence:
    only_for: clerks
    weight: 20
    let:
      peer: {one_of: [old+1, old+2]}
      with:
        one_of:
          - {weight: 4, value: {leave: {fault: pause, target: old}, return: {heal: {nodes: old}}}}
          - {leave: {fault: partition, isolate: old, direction: from}, return: {heal: {nodes: old}}}
          - {leave: {fault: kill, target: old}, return: {restart: all}}
    steps:
      - {mark: old, nodes: {one_of: [{weight: 7, value: leader}, one]}}
      - set: {rate: 1}
      - {one_of: [~, {weight: 3, value: {fault: hold, src: old, dst: $peer, duration: 0.4T..1T}}]}
      - get: {with: $_once, client: early, at: $peer, wait: false}
      - sleep: 1ms..0.2T
      - {fault: hold, id: late, src: $peer, dst: old}
      - sleep: 1T
      - $leave
      - {fault: hold, src: {of: all, except: [old, $peer]}, dst: old}
      - $_write_elsewhere
      - $return
      - parallel:
          - get: {with: $_once, client: reader, at: old}
          - serial: [{sleep: 1ms..0.1T}, {heal: late}]
      - heal: all
      - set: {rate: $usual_rate}

  # As in handlers/: one link stalls at a message. Its receiver follows another leader, and may lead
  # again, with entries that nobody acknowledges. Then the message arrives.
  late_message:
    weight: 6
    let:
      with:
        one_of:
          - {weight: 2, value: {from: old+1, to: old, late: [append_entries_reply, install_snapshot_reply, request_vote_reply]}}
          - {from: old, to: old+1, late: [append_entries, install_snapshot]}
          - {from: old+1, to: old+2, late: [request_vote, request_vote_reply]}
    steps:
      - {mark: old, nodes: leader}
      - {fault: hold, id: late, src: $from, dst: $to, messages: $late}
      - sleep: 1ms..0.3T
      - {fault: hold, src: old, dst: {of: all, except: $to}, duration: 2T}
      - sleep: 2.5T
      - one_of:
          - ~
          - - {fault: pause, target: {of: leader, except: $to}, duration: 2T}
            - sleep: 1T..2.5T
      - {fault: hold, src: {of: all, except: $from}, dst: $to, duration: 0.6T}
      - sleep: 0.2T
      - heal: late
      - sleep: 0.5T

  ask_the_deposed_leader_first:
    only_for: clerks
    weight: 2
    steps:
      - {mark: old, nodes: leader}
      - {fault: partition, isolate: old, duration: 4T}
      - {one_of: [~, {fault: pause, target: old, duration: 2T}]}
      - $_write_elsewhere
      - get: {with: $_once, client: reader, at: old, timeout: 2T}

  # The second request arrives while the first is not committed.
  conflicting_requests:
    only_for: clerks
    weight: 3
    steps:
      - put: {with: $_once, client: writer, key: contested, value: free, at: leader}
      - one_of:
          - {fault: delay, latency: 0.01T..0.05T, duration: 1T}
          - {fault: slow_disk, target: all, calls: sync, latency: 0.01T..0.05T, duration: 1T}
      - parallel:
          - cas: {with: $_once, client: writer, key: contested, from: free, at: leader}
          - cas: {with: $_once, client: reader, key: contested, from: free, at: {one_of: [leader, one]}}

  # Any event that a fault provokes, any fault, and a node that has to do with the event.
  fault_at_an_event:
    weight: 10
    let: {who: {one_of: [actor, actor, actor, actor+1, old]}}
    steps:
      - {mark: old, nodes: $victim}
      - {one_of: [~, {weight: 4, value: $depose}]}
      - one_of:
          - {weight: 4, value: {when: {event: $_event, as: actor, timeout: 3T}, with: $_strike}}
          - {when: {leader: one, is_not: old, as: actor, timeout: 3T}, with: $_strike}
          # Followers have little to say to each other, except in an election.
          - - {mark: actor, nodes: {of: follower, except: old}}
            - when: {message: {src: actor, dst: {of: followers, except: old}, after: 1..6}, timeout: 3T}
              with: $_strike
      - sleep: $a_while

  fault_within_a_recovery:
    weight: 6
    let: {who: $node}
    steps:
      - {fault: {one_of: [kill, power_loss]}, target: $who, restart_after: 0ms}
      - one_of:
          - {weight: 2, value: {with: $_at_a_disk_call, target: $who, restart_after: 0ms}}
          - [{sleep: 1ms..0.3T}, $_strike]
      - {one_of: [$settle, $_let_it_lead]}

  fault_while_catching_up:
    weight: 20
    let: {who: $node, absence: 3T..6T}
    steps:
      - $_fall_behind
      - one_of:
          - ~
          - $_break_the_snapshot
          - {with: $_at_a_disk_call, target: $who, restart_after: 0ms}
          - {weight: 3, value: {with: $_while_replacing_a_file, target: $who}}
          - {when: {event: {type: disk_call, new: true, nth: 1..3, by: $who}, timeout: 2T}, with: $_strike}
          - - {when: {message: {messages: [install_snapshot], dst: $who}, timeout: 3T}, sleep: 1ms..0.3T}
            - $_strike
      - {one_of: [$settle, $_let_it_lead]}

  # The backlog fills blocks, and exceeds the window of a catch-up.
  megabytes_behind:
    only_for: clerks
    weight: 6
    let: {who: lagging}
    steps:
      - {mark: lagging, nodes: follower}
      - {with: $_kill, target: lagging}
      - put: {client: writer, key: bulk, value_size: 16000, times: 170..300, may_fail: true, retry: false, timeout: 0.1T, at: leader}
      - {fault: delay, dst: lagging, latency: 0.005T..0.02T, duration: 3T}
      - restart: all
      - wait_for: {message: {messages: [append_entries, install_snapshot], dst: lagging, after: 3..30}, timeout: 2T}
      - {one_of: [$_strike, {fault: hold, src: lagging, duration: 0.3T..1T}]}
      - {one_of: [$settle, $_let_it_lead]}

  # A node must be able to start from each stage of its own snapshots and of its log's compaction.
  power_loss_while_compacting:
    weight: 6
    let: {who: $node}
    steps:
      - repeat: {times: 1..2, steps: [{with: $_while_replacing_a_file, target: $who}, {sleep: 0.5T..1T}]}
      - {one_of: [$settle, $_let_it_lead]}

  # The leader's own copy completes a bare quorum, and its disk is slow. The backward nodes return
  # as it loses its power, and the others are cut off.
  leader_is_the_slowest_copy:
    weight: 6
    steps:
      - {mark: old, nodes: leader}
      - {fault: partition, id: behind, isolate: {of: minority, except: old}, duration: 1T}
      - {fault: slow_disk, target: old, calls: sync, latency: 0.1T..0.4T, duration: 1T}
      - sleep: 0.9T
      - {fault: partition, isolate: {of: all, except: [old, behind]}, duration: 4T}
      - {fault: power_loss, target: old, restart_after: 0ms}
      - sleep: 4T

  # A vote or an acknowledgement is a promise, which the next leader must keep from its first moment.
  strike_at_a_promise:
    only_for: clerks
    weight: 18
    let: {who: {one_of: [old, old+1, followers]}}
    steps:
      - {mark: old, nodes: leader}
      - $_slow_quorum
      - {one_of: [~, {fault: partition, links: [[old, old+1]], duration: 2T}]}
      - one_of:
          - - put: {with: $_once, client: writer, at: old}
            - {one_of: [~, {fault: power_loss, target: {of: all, except: old}, restart_after: 0ms}]}
            - {fault: partition, isolate: old, duration: 4T}
          - - {when: {message: {messages: [append_entries_reply], entries: some, dst: old}, timeout: 1T}, with: $_strike}
            - $depose
          - - $depose
            - {when: {message: {messages: [request_vote_reply]}, timeout: 3T}, with: $_strike}
      - wait_for: {message: {messages: [append_entries], src: {of: all, except: old}}, timeout: 3T}
      - parallel:
          - get: {with: $_once, client: reader, at: old+1}
          - get: {with: $_once, client: early, at: old+2}
      - wait_for: {leader: one, is_not: old, timeout: 2T}
      - get: {with: $_once, client: reader, at: {of: all, except: old}}

  # The deposed leader has the longest log, and returns just as its successor is lost.
  long_tail_returns:
    only_for: clerks
    weight: 8
    steps:
      - {mark: old, nodes: leader}
      - set: {rate: 2}
      - {fault: partition, isolate: old}
      - put: {with: $_once, client: early, key: tail, at: old, times: 15..30, timeout: 0.01T}
      - $_write_elsewhere
      - {fault: partition, isolate: {of: leader, except: old}, duration: 3T}
      - heal: {nodes: old}
      - sleep: 3T
      - set: {rate: $usual_rate}

  # The successor overwrites the leader's tail, which with five nodes a follower has acknowledged.
  # When the first leader leads again, what it remembers of its followers is wrong.
  deposed_leader_leads_again:
    only_for: clerks
    weight: 8
    let: {who: old}
    steps:
      - {mark: old, nodes: leader}
      - set: {rate: 2}
      - {only_if: {count: {of: followers, at_most: 2}}, fault: partition, isolate: old}
      - {only_if: {count: {of: followers, at_least: 3}}, fault: partition, groups: [[old, old+1]]}
      - put: {with: $_once, client: early, key: tail, at: old, times: 15..30, timeout: 0.01T}
      - wait_for: {leader: one, is_not: old, timeout: 3T}
      - heal: all
      - $settle
      - {one_of: [{transfer: {to: old, timeout: 2T}}, $_let_it_lead]}
      - {fault: hold, src: {of: all, except: [old, old+2]}, dst: old, duration: 0.4T}
      - put: {with: $_once, client: writer, at: old}
      - set: {rate: $usual_rate}

  # Most motifs wait for the cluster to recover. Here each fault strikes within the elections and
  # repairs that the earlier ones have caused.
  flurry:
    weight: 60
    steps: [$_jabs, $_jabs, $_jabs, $_jabs, {sleep: 1T}]

  burst_during_a_fault:
    weight: 4
    let: {who: $victim}
    steps:
      - set: {rate: 400..800}
      - $_strike
      - sleep: 1T..2T
      - set: {rate: $usual_rate}

  # What leaks with each fault shows only after many. Only a settled cluster is compared with itself,
  # so each burst is followed by the time to settle and to be sampled.
  one_fault_many_times:
    weight: 3
    let:
      who: $node
      again:
        one_of:
          - {weight: 7, value: {fault: reset, target: $who}}
          - {weight: 2, value: {fault: partition, isolate: $who, duration: 300ms}}
          # Only a node that stays up can show what the restarts of its peers leak.
          - {with: $_kill, target: {of: one, except: $who}, restart_after: 0ms}
    steps:
      - set: {rate: 5}
      - repeat:
          times: 5
          steps:
            - repeat: {times: 4..5, steps: [$again, {sleep: 400ms}]}
            - sleep: 4s
      - set: {rate: $usual_rate}

  crash:
    steps:
      - one_of:
          - {with: $_kill, target: $victim, restart_after: $downtime}
          - {with: $_kill, target: {one_of: [majority, all]}, restart_after: $downtime}
      - sleep: $a_while

  # Each kill has its own victim and moment, so some strike an election or a catch-up.
  random_restarts:
    weight: 5
    steps: [$_restart_any, $_restart_any, $_restart_any]

  crash_loop:
    weight: 1
    let: {who: $node}
    steps:
      - repeat: {times: 3..6, steps: [{with: $_kill, target: $who, restart_after: 0ms}, {sleep: 0.05T..1T}]}

  # Only the frail node leaves, so that the others stay a quorum without it.
  fault_within_a_change_of_members:
    only_for: members
    weight: 5
    let: {who: {one_of: [actor, actor+1]}}
    steps:
      - {mark: old, nodes: leader}
      - $_slow_quorum
      - parallel:
          - remove: {nodes: $frail, timeout: 10T}
          - serial: [{sleep: 1ms..0.2T}, {one_of: [~, {weight: 3, value: $depose}]}]
      - parallel:
          - add: {nodes: $frail, timeout: 12T}
          - {when: {event: $_event, as: actor, timeout: 12T}, with: $_strike}
      - $settle

  # A learner has the log, but its acknowledgements and votes must not count.
  learner_is_promoted:
    only_for: learners
    weight: 20
    let: {who: {one_of: [old, $frail]}}
    steps:
      - remove: {nodes: $frail, timeout: 10T}
      - add: {nodes: $frail, as: learner, timeout: 12T}
      - $settle
      # Member lists are compared once the replicas have kept pace for some time.
      - sleep: 12T
      - {mark: old, nodes: leader}
      - {one_of: [{fault: partition, groups: [[old, $frail]], duration: 2T}, $_strike]}
      - sleep: 2T
      - parallel:
          - promote: {nodes: $frail, timeout: 12T}
          - serial: [{sleep: 1ms..0.2T}, {one_of: [~, $_strike]}]
      - $settle

  # The second request arrives before the first change is committed.
  concurrent_changes:
    only_for: members
    weight: 3
    steps:
      - {mark: weak, nodes: $frail}
      - {mark: other, nodes: weak+1}
      - $_slow_quorum
      - parallel:
          - remove: {nodes: weak, timeout: 10T}
          - one_of:
              # A third voter must remain.
              - {only_if: {count: {of: followers, at_least: 2}}, remove: {nodes: other, timeout: 2T}}
              - transfer: {to: $node, timeout: 2T}
      - add: {nodes: other, timeout: 12T}
      - add: {nodes: weak, timeout: 12T}
      - $settle

  change_while_a_node_is_away:
    only_for: members
    weight: 2
    let: {who: {one_of: [weak, weak+1]}}
    steps:
      - {mark: weak, nodes: $frail}
      - one_of: [{with: $_kill, target: $who, restart_after: 4T}, {fault: partition, isolate: $who, duration: 4T}]
      - sleep: 1T..2T
      - {one_of: [~, {transfer: {to: $node, timeout: 1T}}]}
      - remove: {nodes: weak, timeout: 10T}
      - sleep: 3T
      - add: {nodes: weak, timeout: 12T}
      - $settle

  maintenance:
    only_for: actions
    weight: 6
    steps:
      - repeat: {times: 1..3, steps: [$_maintain, {sleep: 0.1T..1T}, $_maintain, {sleep: 0.1T..1T}, $_maintain]}

  fault_within_maintenance:
    only_for: actions
    weight: 6
    let: {who: $node}
    steps:
      - {one_of: [~, $_maintain]}
      - parallel:
          - run: {action: $action, target: $who, timeout: 3T}
          - one_of:
              - {weight: 3, value: {with: $_at_a_disk_call, target: $who, restart_after: 0ms}}
              - [{sleep: 1ms..0.05T}, $_strike]
      - {one_of: [$settle, $_let_it_lead]}

  # An action is over in milliseconds, unless the disk is slow. A snapshot then arrives within it, the
  # leader changes, or the node crashes. Its harm may show only after the next start.
  maintenance_on_a_slow_disk:
    only_for: actions
    weight: 60
    let: {who: busy, one_action: $action, another_action: $action}
    steps:
      # An action that fails each time counts as broken, so each first gets a fair chance.
      - run: {action: $one_action}
      - run: {action: $another_action}
      - {mark: busy, nodes: follower}
      - one_of:
          - weight: 2
            value:
              - {fault: reset, target: busy}
              - {fault: partition, isolate: busy, duration: 2T}
              - set: {rate: 100}
              - sleep: 1.8T
              - set: {rate: 10}
              - {fault: hold, messages: [install_snapshot], dst: busy, duration: 1.8T}
              # A new leader sends at once, where the old one may have backed off.
              - parallel:
                  - transfer: {to: follower, timeout: 0.3T}
                  - sleep: 1.6T..1.8T
              - $_slow_maintenance
          - [{set: {rate: 10..30}}, $_slow_maintenance]
      - set: {rate: $usual_rate}
      - sleep: 1T
      - {with: $_kill, target: busy, restart_after: 0ms}

  a_node_moves:
    only_for: new_address
    weight: 50
    steps:
      - {mark: moving, nodes: {one_of: [leader, follower, majority, all]}}
      - {one_of: [~, {fault: dns, target: moving, record: stale, duration: 2T..6T}]}
      - {fault: {one_of: [kill, terminate]}, target: moving, address: new, restart_after: $downtime}
      - sleep: $a_while

  nodes_swap_addresses:
    only_for: swapped_addresses
    weight: 20
    steps:
      - {mark: moving, nodes: {one_of: [followers, majority, all]}}
      - {one_of: [~, {fault: dns, target: moving, record: stale, duration: 2T..6T}]}
      - {fault: kill, target: moving, address: swapped, restart_after: $downtime}
      - sleep: $a_while

  # A server looks up a name when it starts or reconnects.
  lookups_go_wrong:
    only_for: dns
    weight: 40
    steps:
      - {mark: hit, nodes: {one_of: [leader, follower, all]}}
      - one_of:
          - {fault: resolver, target: hit, lookups: {one_of: [fail, hang, stale]}, duration: 2T..6T}
          - {fault: dns, target: hit, record: {one_of: [missing, missing_while_down]}, duration: 2T..6T}
      - one_of:
          - {fault: reset, target: hit}
          - {with: $_kill, target: {one_of: [hit, $node]}, restart_after: $downtime}
      - sleep: $a_while

  # The others do their maintenance without the node, and it does its own while it catches up.
  maintenance_while_behind:
    only_for: actions
    weight: 6
    let: {who: $node}
    steps:
      - {fault: partition, isolate: $who}
      - sleep: 1T..3T
      - run: {action: $action, target: {of: all, except: $who}, timeout: 3T}
      - {one_of: [~, [{fault: kill, target: {of: all, except: $who}, restart_after: 0ms}, $settle]]}
      - heal: all
      - repeat: {times: 1..3, steps: [{sleep: 1ms..0.2T}, {run: {action: $action, target: $who, timeout: 3T}}]}
      - $settle

  clients_far_away:
    only_for: through_proxy
    weight: 12
    let: {link: {one_of: [{src: $victim, dst: clients}, {src: clients, dst: $victim}, {dst: clients}]}}
    steps:
      - one_of:
          - {fault: delay, with: $link, latency: 0.2T..4T, duration: $a_while}
          - {fault: hold, with: $link, duration: $a_while}
          - {fault: loss, with: $link, percent: 100, duration: $a_while}
      - {one_of: [~, [{mark: old, nodes: leader}, $depose]]}
      - sleep: 3T

  broken_connections:
    weight: 2
    steps:
      - repeat: {times: 1..4, steps: [{fault: reset, target: $victim}, {sleep: 0.2T..1T}]}

  failing_disk:
    weight: 4
    steps:
      - one_of:
          - {fault: disk_error, target: $frail, calls: {one_of: [sync, write]}, nth: 1..5, duration: 1T}
          - {fault: disk_full, target: $frail, after_bytes: 0..5000, duration: 1T}
          # A file that cannot be read at the start is not an empty file.
          - - {fault: disk_error, target: $frail, calls: read, duration: 1T}
            - {with: $_kill, target: $frail, restart_after: 0ms}
      - sleep: 1.5T
      - restart: all
      - sleep: 1T

  damaged_file:
    only_for: data_files
    weight: 5
    let: {who: $frail}
    steps:
      - fault: corrupt_file
        target: $frail
        with: {one_of: [{damage: {one_of: [flip_bit, flip_bit, zero_block, truncate]}}, {part: header}]}
        restart_after: 0ms
      - $_let_it_lead

  # Most renames are of small files of metadata. This one would put a rewritten block in place.
  crash_while_rewriting_data:
    only_for: queue
    weight: 25
    let: {who: $node}
    steps:
      - set: {rate: 150}
      - {fault: power_loss, target: $who, before: {call: rename, file: $data_file}, timeout: 4T, restart_after: 0ms}
      - set: {rate: $usual_rate}
      - {one_of: [$settle, $_let_it_lead]}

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
    weight: 4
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

  # Maintenance may discard the history that a watcher is about to ask for.
  maintenance_under_watchers:
    only_for: watch
    weight: 25
    steps:
      - repeat: {times: 6..12, steps: [$_maintain, {sleep: 0.2T..0.6T}]}

  # Watchers of a node fall behind, and then reconnect to it or to another one. Or they stay, while
  # it catches up from peers that have restarted.
  watchers_fall_behind:
    only_for: watch
    weight: 40
    steps:
      - {mark: old, nodes: $victim}
      - {fault: partition, isolate: old, duration: 2T..4T}
      - sleep: 2T
      - one_of:
          - ~
          - {fault: kill, target: old, restart_after: $downtime}
          - {weight: 2, value: {fault: kill, target: {of: all, except: old}, restart_after: 0ms}}
      - sleep: 3T

  # The others publish, trim and resize without the node. Their restart makes them snapshot, and the
  # administration goes on while it catches up over a slow link.
  administration_while_behind:
    only_for: queue
    weight: 60
    let: {who: $node}
    steps:
      - {with: $_kill, target: $who}
      - sleep: 2T
      - set: {rate: 150..300}
      - sleep: 1T..2T
      - one_of: [~, [{fault: terminate, target: {of: all, except: $who}, restart_after: 0ms}, $settle]]
      - {fault: delay, dst: $who, latency: 0.005T..0.05T, duration: 2T}
      - restart: all
      - sleep: 0.2T..1T
      - {one_of: [~, $_strike]}
      - sleep: 1T
      - set: {rate: $usual_rate}
      - {one_of: [$settle, $_let_it_lead]}

  # A leader appends a change that nobody else gets. It drops that with its tail, and leads again.
  change_is_lost:
    only_for: members
    weight: 6
    let: {who: old}
    steps:
      - {mark: old, nodes: leader}
      - {mark: weak, nodes: $frail}
      - {fault: loss, percent: 100, src: old, duration: 2T..4T}
      - remove: {nodes: weak, timeout: 0.1T}
      - sleep: 1T..2T
      - {one_of: [~, {with: $_kill, target: old, restart_after: 0.1T..2T}]}
      - sleep: 3T
      - $_let_it_lead
      - add: {nodes: weak, timeout: 12T}
      - $settle

  # A node misses a change and so much else that it may learn of the change from a snapshot alone.
  change_comes_in_a_snapshot:
    only_for: members
    weight: 6
    let: {who: away, absence: 4T..6T}
    steps:
      - {mark: weak, nodes: $frail}
      - {mark: away, nodes: weak+1}
      - remove: {nodes: weak, timeout: 10T}
      - parallel:
          - add: {nodes: weak, timeout: 12T}
          - serial: [{sleep: 1ms..0.3T}, $_fall_behind]
      - $settle
      - {one_of: [~, {with: $_kill, target: away, restart_after: 0ms}]}
      - $_let_it_lead
      - add: {nodes: weak, timeout: 12T}
