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
  - repeat:
      times: 9
      steps:
        - disconnect: {random: 3}
        - include: parts/check_one_leader.yml
        - heal: all
  - include: parts/check_one_leader.yml
