# n1 has an entry alone, and goes down. n3 campaigns in vain, and its term rises. Then only these two
# are left. n3 cannot win, so n1 must learn that term, even from the denial of a pre-vote.
# Fails with the bug: ignores_pre_vote_term
version: 1
name: longer log in a lower term
description: The node with the longer log catches up with the term of the other, and wins.
tags: [election]
points: [timeout.candidate]
cluster: {nodes: 3}
steps:
  - elect: n1
  - agree: {nodes: 3}
  - {fault: loss, percent: 100, id: unsent, src: n1, messages: [append_entries], entries: some}
  - start: {target: n1}
  - sleep: 30ms
  - {fault: loss, percent: 100, id: unasked, src: [n2, n3], messages: [request_vote]}
  - {fault: freeze_timers, id: still, target: n2}
  - {fault: kill, target: n1}
  - {wait_for: {affected: {by: unasked, at_least: 3}}, premise: true}
  - {name: no request for votes stays under way, fault: kill, target: [n2, n3]}
  - heal: all
  - restart: [n1, n3]
  - agree: {nodes: 2}
