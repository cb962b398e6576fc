# A node leaves, the others compact what it misses, and it returns. At last it leads.
# Fails with: installed_state_not_loaded, in a_log-cut_off-one_more-under_load-stays-every_10
version: 1
name: catch up
description: The node catches up, and has the state of the others.
tags: [snapshots, combination]
needs: [snapshot_threshold]
other_sizes: [5]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
exhaustive: [leaves, misses, returns]
parts:
  has:
    a_log: {}
    only_a_snapshot:
      steps:
        - put: {key: filler, near_snapshot: true}
        - agree: {nodes: 3, times: 3}
    all_but_one:
      description: It lacks only the last entry of the next snapshot.
      steps:
        - put: {key: filler, near_snapshot: true}
        - agree: {nodes: 3, times: 2}
  leaves:
    cut_off:
      steps: [{fault: partition, isolate: gone}]
    killed:
      steps: [{fault: kill, target: gone}]
    deposed:
      steps:
        - include: ../parts/open_tail.yml
        - {fault: partition, isolate: gone, may_not_match: true}
  misses:
    whole_log:
      description: The last write empties the logs of the others.
      steps:
        - put: {key: filler, near_snapshot: true, at: others}
        - put: {key: filler, times: 3, at: others}
    one_more:
      description: The others have one entry after their snapshot.
      steps:
        - put: {key: filler, near_snapshot: true, at: others}
        - put: {key: filler, times: 4, at: others}
    a_restart:
      description: The others restart from their snapshots.
      points: [snapshot.installed]
      steps:
        - put: {key: filler, past_snapshot: true, at: others}
        - {name: a server may compact only now and then, sleep: 300ms}
        - {name: or keep old entries in memory, fault: kill, target: others}
        - restart: others
        - wait_for: {leader: one, is_not: gone}
        - put: {key: filler, at: others}
  returns:
    idle:
      steps: [include: ../parts/returns_while_idle.yml]
    under_load:
      steps: [include: ../parts/returns_under_load.yml]
    as_candidate:
      steps: [include: ../parts/returns_as_the_only_candidate.yml]
  then:
    stays: {}
    crashes_at_its_ack:
      steps:
        - wait_for: {entry: {client: clerk, in: gone}, timeout: 1s, may_fail: true}
        - {fault: power_loss, target: gone, loses: all}
        - restart: gone
    all_restart:
      steps:
        - agree: {nodes: 3}
        - {fault: power_loss, target: all, loses: all}
        - restart: all
  threshold:
    every_10: {}
    every_3:
      cluster: {snapshot_threshold: 3}
    trailing:
      cluster: {snapshot_threshold: 8, trailing_entries: 2}
steps:
  - include: ../parts/before_it_leaves.yml
  - $has
  - $leaves
  - {mark: others, nodes: {of: all, except: gone}}
  - include: ../parts/missed_writes.yml
  - $misses
  - $returns
  - $then
  - include: ../parts/shows_its_state.yml
