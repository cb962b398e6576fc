# 6.5840 TestInitialElection3A. Three nodes elect a leader, agree on its term, and still have a
# leader two seconds later. The lab only warns if the term changes meanwhile, so this is no failure.
# Fails with: heartbeat_does_not_reset_timer
version: 1
name: initial election
tags: [lab, raft, part_a, election]
points: [election.won]
include: parts/raft.yml
cluster: {nodes: 3}
# A solution of this part commits nothing yet.
finish: {converge: false}
checks: [election_safety, no_impossible_message, messages_as_sent, conformance, liveness, no_crash]
steps:
  - include: parts/check_one_leader.yml
  - sleep: 50ms
  - expect: {terms: equal}
  - expect: {current_term: {at_least: 1}}
  - mark: elected
  - sleep: 2s
  - expect: {terms: equal}
  - {expect: {messages: {type: pre_vote, counted: sent, since: elected, at_most: 0}}, if_supported: true}
  - include: parts/check_one_leader.yml
