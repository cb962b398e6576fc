# 6.5840 TestManyElections3A. Nine times, three of seven nodes are drawn and isolated. The others
# keep their leader or elect one. As in the lab, a node may be drawn twice.
# Fails with: follower_never_times_out
version: 1
name: many elections
tags: [lab, raft, part_a, election, partition]
needs: [many_voters]
points: [election.won]
include: parts/raft.yml
cluster: {nodes: 7}
# A solution of this part commits nothing yet.
finish: {converge: false}
checks: [election_safety, no_impossible_message, messages_as_sent, conformance, liveness, no_crash]
steps:
  - include: parts/check_one_leader.yml
  - repeat: {times: 3, steps: [include: parts/many_elections_round.yml]}
  - name: the other rounds, which a server skips
    if_supported: true
    serial:
      - include: ../parts/not_on_a_server.yml
      - repeat: {times: 6, steps: [include: parts/many_elections_round.yml]}
  - include: parts/check_one_leader.yml
