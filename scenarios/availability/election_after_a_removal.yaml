# Two of five voters are removed, and snapshots cover the change. Then all nodes crash, and only n2
# and n3 return. They are a quorum of the three voters that are left.
# Fails with: removed_nodes_count_in_elections, restart_forgets_configuration, commit_by_first_configuration
version: 1
name: election after a removal
description: n2 and n3 elect a leader and serve clients.
tags: [availability, membership, crash]
needs: [noop_on_election]
points: [members.new_quorum]
cluster: {nodes: 5, snapshot_threshold: 2, trailing_entries: 0}
steps:
  - elect: n1
  - remove: n4
  - remove: n5
  - agree: {nodes: 3, times: 4}
  - {fault: kill, target: all}
  - restart: [n2, n3]
  - put: {key: x, value: a, at: [n2, n3]}
