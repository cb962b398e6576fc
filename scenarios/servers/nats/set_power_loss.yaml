# SPDX-License-Identifier: Apache-2.0
# Documented behaviour: NATS acknowledges a write before it syncs it. So the run passes, and counts
# the elements that are lost. With `--kind nats:SYNC=always`, none may be lost.
version: 1
name: nats set power loss
description: How many acknowledged writes a power loss on all nodes takes with it.
tags: [nats, workload, set, crash, disk]
scaled_by: 1
cluster: {kind: nats, nodes: 3, election_timeout: {min: 4s, max: 9s}}  # as fixed in NATS
workload: {type: set, clients: 4, rate: 50, keys: 2, request_timeout: 2s, give_up_after: 5s}
steps:
  - wait_for: {leader: stable, timeout: 30s}
  - mark: start
  - repeat:
      duration: 60s
      until: {acknowledged: {by: all, since: start, at_least: 200}}
      required: true
      steps: [{sleep: 100ms}]
  - {fault: power_loss, target: all, loses: all, restart_after: 0ms}
  - wait_for: {leader: stable, timeout: 60s}
  - sleep: 2s
finish: {timeout: 60s}
time_limit: 300s
