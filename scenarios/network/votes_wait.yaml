# The leader is cut off, and the network keeps all votes for its successor. Without them nobody can
# lead. The votes that are released first belong to a term that may be over.
# Fails with: pre_votes_counted_as_votes
version: 1
name: votes wait
description: There is no leader without votes, and one as soon as votes arrive.
tags: [network, hold, election]
needs: [pre_vote]
points: [timeout.candidate]
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: hold, id: votes, messages: [request_vote_reply]}
  - {fault: partition, isolate: first}
  - {wait_for: {affected: {by: votes, at_least: 3}, timeout: 20s}, premise: true}
  - expect: {leader: none}
  - {name: "the votes of old terms arrive, newest first", release: votes, order: [3, 2, 1]}
  - heal: votes
  - wait_for: {leader: one, is_not: first, timeout: 20s}
