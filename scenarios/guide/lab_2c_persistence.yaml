# The goal of part 2C of MIT 6.824's Raft lab: the state survives a reboot. n1 and n2 replace
# uncommitted entries by those of a newer leader. Then all nodes crash at once.
# Fails with: log_not_persisted, log_never_synced, truncation_not_persisted
version: 1
name: lab 2c persistence
description: The acknowledged writes are there after the restart.
tags: [guide, crash]
points: [restart.log]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - {fault: partition, id: without_n1, isolate: n1}
  - start: {target: n1, count: 2}
  - elect: {node: n2, keep: true}
  # The kill may come before n2 has sent anything.
  - {fault: partition, isolate: n2, may_not_match: true}
  - start: {target: n2, count: 2}
  - {fault: kill, target: [n1, n2]}
  - heal: all
  - restart: all
  - put: {key: x, times: 10}
  - agree: {nodes: 3}
  - {fault: kill, target: all}
  - restart: all
  - get: {key: x}
