# The voter n2 becomes a learner: it still applies the log but no longer counts towards a quorum.
# After its promotion it counts again.
# Fails with: learners_count_in_quorums
version: 1
name: demote and promote
description: With n2 a learner, n1 has no quorum without n3. With n2 a voter, n1 and n2 are a quorum.
tags: [membership]
needs: [noop_on_election, check_quorum]
points: [members.change]
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable}
  - transfer: n1
  - {demote: n2, premise: true}
  - expect: {voters: [n1, n3], learners: [n2]}
  - {name: a learner gets every entry, agree: {nodes: 3}}
  - {name: one of two voters crashes, fault: kill, target: n3}
  - {name: a learner does not count towards the quorum, wait_for: {leader: none}}
  - restart: n3
  - wait_for: {leader: stable}

  - promote: n2
  - expect: {voters: [n1, n2, n3]}
  - {name: one of three voters crashes, fault: kill, target: n3}
  - agree: {nodes: 2}
