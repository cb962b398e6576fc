# A new leader may not know of a change that its predecessor has begun. It accepts no change until
# it has committed an entry of its own term (Ongaro, raft-dev, 2015-07-10).
# Fails with: change_before_first_commit
version: 1
name: change waits for a commit
description: n1 refuses the change while its no-op is lost, and accepts it afterwards.
tags: [membership, election]
needs: [first_election]
points: [members.change]
cluster: {nodes: 4, voters: [n1, n2, n3]}
steps:
  - {fault: loss, percent: 100, id: lost, messages: [append_entries], entries: some}
  - elect: n1
  - add: {nodes: n4, timeout: 300ms, may_fail: true}
  - expect: {last_index: {of: n1, at_most: 1}}
  - heal: lost
  - add: n4
