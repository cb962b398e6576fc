# A node leaves in some role, misses something, returns, and at last leads.
# Fails with: logs_not_compared, in follower-cut_off-a_write-as_candidate-stays
version: 1
name: absence
description: The node catches up, and has the state of the others.
tags: [replication, combination]
other_sizes: [5]
cluster: {nodes: 3}
parts:
  who:
    follower: {}
    follower_at_its_ack:
      steps:
        - put: {client: open, key: tail, wait: false, retry: false, may_fail: true, timeout: 30s}
        - wait_for: {message: {src: gone, messages: [append_entries_reply], entries: some}}
          premise: true
    voter_at_its_vote:
      steps:
        - {fault: freeze_timers, target: gone}
        - {fault: kill, target: first, restart_after: 0ms}
        - wait_for: {message: {src: gone, messages: [request_vote_reply]}}
          premise: true
    candidate:
      steps:
        - {fault: hold, id: unheard, src: gone, messages: [pre_vote, request_vote]}
        - {fault: hold, dst: gone, messages: [append_entries]}
        - {wait_for: {affected: {by: unheard, at_least: 1}}, premise: true}
    leader_at_its_reply:
      steps:
        - {mark: gone, nodes: first}
        - put: {key: tail}
    leader_with_a_tail:
      steps: [include: ../parts/open_tail.yml]
  how:
    killed:
      steps: [{fault: kill, target: gone}]
    without_power:
      steps: [{fault: power_loss, target: gone, loses: all}]
    cut_off:
      steps: [{fault: partition, isolate: gone, may_not_match: true}]
    paused:
      steps: [{fault: pause, target: gone}]
  misses:
    nothing: {}
    a_write:
      steps: [include: ../parts/missed_writes.yml]
    a_term:
      steps:
        - include: ../parts/missed_writes.yml
        - {fault: kill, target: others}
        - restart: others
        - wait_for: {leader: one, is_not: gone}
        - put: {key: x, value: newer, at: others}
  returns:
    idle:
      steps: [include: ../parts/returns_while_idle.yml]
    under_load:
      steps: [include: ../parts/returns_under_load.yml]
    as_candidate:
      steps: [include: ../parts/returns_as_the_only_candidate.yml]
    as_needed_voter:
      steps:
        - {fault: kill, id: replaced, target: first+2}
        - include: ../parts/comes_back.yml
        - put: {key: voted}
        - restart: replaced
  then:
    stays: {}
    restarts:
      steps:
        - agree: {nodes: 3}
        - {fault: power_loss, target: gone, loses: all}
        - restart: gone
steps:
  - include: ../parts/before_it_leaves.yml
  - $who
  - {mark: others, nodes: {of: all, except: gone}}
  - $how
  - $misses
  - include: ../parts/everyone_is_asked.yml
  - $returns
  - $then
  - include: ../parts/shows_its_state.yml
