# A leader can send but not receive, as in Howard and Abraham's "Raft does not guarantee liveness in
# the face of network faults" (2020). CheckQuorum cures it: deaf_leader_figure2.yaml shows the
# cluster without.
# Fails with: deaf_leader_stays
version: 1
name: deaf leader
description: n1 steps down, and the other four nodes serve clients.
tags: [production, partition]
needs: [check_quorum]
points: [timeout.follower]
cluster: {nodes: 5}
steps:
  - elect: n1
  - {name: under a partition its TCP would fall silent too,
     fault: loss, percent: 100, dst: n1, messages: [append_entries, append_entries_reply, pre_vote, request_vote]}
  - {name: CheckQuorum alone does not stop its campaigns,
     fault: loss, percent: 100, src: n1, messages: [request_vote], may_not_match: true}
  - put: {key: x, value: a}
  - expect: {leader: one, is_not: n1}
