# An upgrade: each node gets SIGTERM, and the next one follows when it is ready again. Two of three
# nodes run at any time. Then an impatient operator restarts all nodes at once.
# Fails with: log_not_persisted
version: 1
name: rolling restart
description: Two nodes serve clients while the third is stopped, and no restart loses a write.
tags: [faults, restart]
points: [restart.log]
other_sizes: [5]
cluster: {nodes: 3}
# A client that waits long for one stopped node would meet the next one, and never the cluster.
workload: {clients: 4, rate: 100, request_timeout: 150ms}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: the leader stops in order, fault: terminate, id: stop, target: first}
  - wait_for: {leader: one, is_not: first}
  - agree: {nodes: 2}
  - restart: first
  - {fault: rolling_restart, restart_after: 600ms}
  - repeat: {duration: 10s, steps: [sleep: 100ms], until: {acknowledged: {by: all, since: stop, at_least: 10}}}
  - expect: {acknowledged: {by: all, since: stop, at_least: 10}}
  - {fault: restart_all}
  - agree: {nodes: 3}
