# n3 is promoted while it is cut off, and then the leader crashes. n2 needs the vote of n3, which
# still believes that it is a learner. A node answers RequestVote whatever its own configuration
# says (dissertation, section 4.1).
# Fails with: learner_never_votes
version: 1
name: learner must vote
description: n3 votes, n2 wins, and n3 learns of its promotion.
tags: [production, membership, crash]
cluster: {nodes: 3, voters: [n1, n2]}
steps:
  - elect: n1
  - {add: {nodes: n3, as: learner}, premise: true}
  - agree: {nodes: 3}
  - {fault: partition, id: cut, isolate: n3}
  - {promote: n3, premise: true}
  - {fault: kill, target: n1}
  - heal: cut
  - put: {key: x, value: a}
  - wait_for: {voters: [n1, n2, n3]}
