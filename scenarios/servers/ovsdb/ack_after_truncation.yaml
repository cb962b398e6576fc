# SPDX-License-Identifier: Apache-2.0
# A server holds a reply back until `log_synced` covers its log. Truncating the log does not lower
# that index, so the entries that replace a synced tail are acknowledged before their fsync.
version: 1
name: ovsdb acknowledges before the fsync after a truncation
description: A deposed leader acknowledges the entry that replaces its own before it has synced it.
tags: [ovsdb, known_bug, disk]
scaled_by: 1
cluster: {kind: ovsdb, election_timeout: {min: 1s, max: 2s}}
finish: {timeout: 30s}
time_limit: 300s
steps:
  # About one round in three ends with such a truncation.
  - repeat:
      times: 12
      steps:
        - wait_for: {leader: one, as: old, timeout: 15s}
        - put: {key: x, value: kept, at: old}
        - {fault: slow_disk, target: old, latency: 20ms}
        - {fault: partition, id: cut, isolate: old}
        - put: {key: x, value: lost, at: old, timeout: 200ms, retry: false, may_fail: true}
        - wait_for: {leader: one, is_not: old, timeout: 15s}
        - {fault: reset, target: all}
        - heal: cut
        - sleep: 5s
        - heal: all
