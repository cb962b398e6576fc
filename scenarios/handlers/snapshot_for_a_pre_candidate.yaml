# Nebula Graph pull request 1769. A node misses a snapshot, and campaigns until its link returns. With
# PreVote it keeps its term, so no later election rescues it.
# Fails with: candidate_ignores_snapshot
version: 1
name: snapshot for a pre-candidate
description: The snapshot of its leader makes a pre-candidate a follower.
tags: [snapshots, election]
needs: [snapshot_threshold, pre_vote]
points: [snapshot.installed]
cluster: {nodes: 3, snapshot_threshold: 10, trailing_entries: 0}
steps:
  - wait_for: {leader: stable, as: first}
  - agree: {nodes: 3}
  - {fault: hold, id: asks, src: first+1, messages: [pre_vote]}
  - {fault: loss, id: away, percent: 100, dst: first+1, messages: [append_entries, install_snapshot]}
  - put: {key: x, past_snapshot: true, at: first}
  - {wait_for: {affected: {by: asks, at_least: 1}}, premise: true, skip_if_unmet: true}
  - {name: or TCP would deliver what was lost, fault: reset, target: first+1, may_not_match: true, if_supported: true}
  - heal: all
  - agree: {nodes: 3}
