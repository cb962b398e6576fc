# The leader runs in a container with a tenth of a processor: it is stopped for 90 of every 100 ms.
# Its heartbeats still come in time, so nobody replaces it, and all clients wait for it.
# Fails with: late_leader_steps_down
version: 1
name: cpu limit
description: A throttled leader stays in office and slows down the whole cluster.
tags: [faults, slow]
cluster: {nodes: 3, election_timeout: {min: 600ms, max: 1200ms}}
workload: {clients: 1, rate: 100}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: slow, id: limit, target: first, cpu_percent: 10}
  - sleep: 2s
  - expect: {acknowledged: {by: first, since: limit, at_least: 5}}
  - {name: its timers fire late, wait_for: {event: {type: stalled, by: first}, timeout: 10s}}
  - expect: {leader: one, is: first}
