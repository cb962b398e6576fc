# 6.5840 TestReElection3A. The cluster replaces an isolated leader. A node without a quorum does not
# become leader, and the return of a quorum brings a leader again.
# Fails with: follower_never_times_out
version: 1
name: re election
tags: [lab, raft, part_a, election, partition]
points: [timeout.follower, term.leader_yields]
include: parts/raft.yml
cluster: {nodes: 3}
# A solution of this part commits nothing yet.
finish: {converge: false}
checks: [election_safety, no_impossible_message, messages_as_sent, conformance, liveness, no_crash]
steps:
  - {include: parts/check_one_leader.yml, with: {as: first}}
  - {name: the leader is isolated, disconnect: first}
  - include: parts/check_one_leader.yml
  - {name: the old leader returns, heal: first}
  - include: parts/check_one_leader.yml

  - name: unlike the lab, wait until the old leader knows of its successor
    wait_for: {leader: stable, as: second, timeout: 10s}
    premise: true
  - {name: no quorum is left, disconnect: [second, second+1]}
  - sleep: 2s
  - expect: {leader: none}
  - {name: a quorum returns, heal: second+1}
  - include: parts/check_one_leader.yml
  - heal: second
  - include: parts/check_one_leader.yml

  - name: unlike the lab, a leader returns before it could campaign again
    wait_for: {leader: stable, as: third, timeout: 10s}
    premise: true
  - disconnect: third
  - wait_for: {leader: one, is_not: third, timeout: 10s}
  - heal: third
  - include: parts/check_one_leader.yml
