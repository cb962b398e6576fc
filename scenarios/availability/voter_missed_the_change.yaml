# n4 replaces n2 while n3 is down. Then n1 crashes and n3 returns. n3 and n4 are a quorum of the
# committed configuration, although n3 has never heard of n4.
# Fails with: unknown_candidate_ignored
version: 1
name: voter missed the change
description: n3 votes for n4, and the two serve clients.
tags: [availability, membership, crash]
points: [members.new_quorum]
cluster: {nodes: 4, voters: [n1, n2, n3]}
steps:
  - elect: n1
  # A server may refuse a change of members while it knows that one is down.
  - {fault: kill, target: n3, machine: down}
  - {add: n4, premise: true}
  - {remove: n2, premise: true}
  - {fault: kill, target: [n1, n2]}
  - restart: n3
  - put: {key: x, value: a, at: [n3, n4]}
