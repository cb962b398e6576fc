# An acknowledgement of n3's old disk arrives after remove, wipe and add, all within one term. A
# leader that takes its matchIndex from it never sends n3 the entries up to that index.
# Fails with: earlier_membership_believed
version: 1
name: stale ack after wipe
description: The leader ignores a reply from before n3 was removed, and n3 gets the whole log.
tags: [production, membership, crash]
needs: [reordering]
cluster: {nodes: 3}
deliver_stale: true
steps:
  - elect: n1
  - agree: {nodes: 3, times: 3}
  - {fault: hold, id: ack, src: n3, dst: n1, messages: [append_entries_reply], next: 1}
  - put: {key: x, value: a, at: n1}
  - sleep: 100ms
  - remove: n3
  - sleep: 200ms
  - {fault: wipe, target: n3}
  - add: {nodes: n3, as: learner}
  - heal: ack
  - sleep: 20ms
  - restart: n3
  - sleep: 1s
