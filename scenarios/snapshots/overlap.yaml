# The leader repeats what n3 has already, because a message is late or lost. Then n3 has the only
# copy of a write, the late message arrives, and the leader crashes.
# Fails with: installed_state_not_loaded, in a_snapshot
version: 1
name: overlap
description: n3 keeps its log, and goes on acknowledging.
tags: [snapshots, combination]
needs: [snapshot_threshold]
cluster: {nodes: 3, snapshot_threshold: 20, trailing_entries: 0}
parts:
  late:
    an_ack:
      description: It has compacted the entries that the leader repeats.
      needs: [frequent_snapshots]
      cluster: {node_settings: {n3: {snapshot_threshold: 2}}}
      steps:
        - {fault: loss, id: unheard, percent: 100, src: n3, messages: [append_entries_reply]}
        - put: {key: filler, times: 6, at: n1}
        - sleep: 500ms
        - heal: unheard
    a_snapshot:
      points: [snapshot.installed]
      steps:
        - {fault: kill, target: n3}
        - put: {key: filler, near_snapshot: true, at: n1}
        - put: {key: filler, times: 5, at: n1}
        - {fault: hold, id: stuck, dst: n3, messages: [install_snapshot], next: 1}
        - restart: n3
        - {wait_for: {affected: {by: stuck, at_least: 1}, timeout: 2s}, premise: true}
        - {name: its copy overtakes it, agree: {nodes: 3, timeout: 3s}, premise: true, skip_if_unmet: true}
steps:
  - elect: {node: n1, keep: true}
  - put: {key: x, value: old, at: n1}
  - agree: {nodes: 3}
  - $late
  - {fault: kill, target: n2}
  - put: {key: x, value: new, at: n1}
  - heal: all
  - wait_for: {message: {src: n3, messages: [install_snapshot_reply]}, timeout: 30ms, may_fail: true}
  - {fault: kill, target: n1}
  - restart: n2
  - get: {key: x, at: [n2, n3]}
