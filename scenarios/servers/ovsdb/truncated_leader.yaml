# SPDX-License-Identifier: Apache-2.0
# The loss of flipped_bit.yaml, with a leader that stays up. Its successor lacks committed entries,
# so the intact server truncates its log below its commit index and fails an assertion.
version: 1
name: ovsdb truncated leader
description: Damage to one follower's file ends the intact leader.
tags: [ovsdb, known_bug, disk]
seed: 3  # with some seeds the bit is in the first record, and the server refuses the file
scaled_by: 1
cluster: {kind: ovsdb, nodes: 3, election_timeout: {min: 600ms, max: 1200ms}}
steps:
  - wait_for: {leader: stable, as: old}
  - {fault: kill, target: old+1}
  - put: {key: x, at: old, times: 100}
  - {fault: partition, isolate: old}
  - {fault: corrupt_file, target: old+2, damage: flip_bit, part: body, restart_after: 0ms}
  - restart: old+1
  - wait_for: {leader: one, is_not: old, timeout: 15s}
  - heal: all
  - sleep: 10s
  - get: {key: x, timeout: 15s}
