# The leader n1 removes itself. It leads until the new configuration is committed without its own
# vote, then steps down, and another node is elected. n1 has the new configuration in its log, so it
# starts no more elections. None of the settings that protect a leader is needed for that.
# Fails with: removed_leader_stays
version: 1
name: remove the leader
description: Another node leads, the other three are the members, and clients are served.
tags: [membership, election]
needs: [removed_nodes_run]
points: [members.change]
cluster: {nodes: 4}
workload: {clients: 4, rate: 150}
steps:
  - wait_for: {leader: stable}
  - transfer: n1
  - {name: start of the measurement, fault: delay, id: mark, latency: 1ms, duration: 3s}
  - remove: n1
  - wait_for: {leader: stable, is_not: n1, as: successor}
  - expect: {voters: [n2, n3, n4]}
  - sleep: 1s
  - {name: n1 does not disturb the others, expect: {leader: stable, is: successor}}
  - repeat: {duration: 10s, steps: [sleep: 100ms], until: {acknowledged: {by: [n2, n3, n4], since: mark, at_least: 40}}}
  - expect: {acknowledged: {by: [n2, n3, n4], since: mark, at_least: 40}}
