# 6.5840 TestInitialElection3A. Three nodes elect a leader, agree on its term, and still have a
# leader two seconds later. The lab only warns if the term changes meanwhile, so this is no failure.
# Fails with: quorum_of_half
version: 1
name: initial election
tags: [lab, raft, part_a, election]
points: [election.won]
other_sizes: [5]
include: parts/raft.yml
cluster: {nodes: 3}
# A solution of this part commits nothing yet.
finish: {converge: false}
checks: [election_safety, no_impossible_message, messages_as_sent, conformance, liveness, no_crash]
steps:
  - name: only a server has connections to reset, and has had its first election already
    if_supported: true
    serial: [{fault: reset, target: all, may_not_match: true}, {fault: blackout, restart_after: 0ms}]
  - include: parts/check_one_leader.yml
  - sleep: 50ms
  - expect: {terms: equal}
  - expect: {current_term: {at_least: 1}}
  - sleep: 2s
  - expect: {terms: equal}
  - include: parts/check_one_leader.yml
