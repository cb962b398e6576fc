# The safe way to replace a disk: remove the node, erase it, and let it copy the state as a learner
# before it votes again. Nobody counts on the votes and entries that it has forgotten.
# Fails with: removed_member_remembered
version: 1
name: replace a disk
description: A node that returns with an empty disk catches up and becomes a voter again.
tags: [faults, wipe, membership]
needs: [noop_on_election]
cluster: {nodes: 3, snapshot_threshold: 20, trailing_entries: 10}
steps:
  - agree: {nodes: 3, times: 25}
  - transfer: n1
  - remove: n3
  - {fault: wipe, target: n3}
  - {only_if: {down: n3}, restart: n3}
  - add: {nodes: n3, as: learner}
  - agree: {nodes: 3}
  - promote: n3
  - transfer: n3
  - agree: {nodes: 3}
