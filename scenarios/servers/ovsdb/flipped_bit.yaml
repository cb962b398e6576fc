# SPDX-License-Identifier: Apache-2.0
# ovsdb takes a record with a wrong checksum for the end of its log, as ovsdb(7) says. The server
# forgets the later entries, and votes as if it had never acknowledged them.
version: 1
name: ovsdb flipped bit
description: One flipped bit on one follower loses acknowledged writes.
tags: [ovsdb, known_bug, disk]
seed: 3  # with some seeds the bit is in the first record, and the server refuses the file
scaled_by: 1
cluster: {kind: ovsdb, nodes: 3, election_timeout: {min: 600ms, max: 1200ms}}
steps:
  - wait_for: {leader: stable, as: old}
  - {fault: kill, target: old+1}
  - put: {key: x, at: old, times: 100}
  - {fault: kill, target: old}
  - {fault: corrupt_file, target: old+2, damage: flip_bit, part: body, restart_after: 0ms}
  - restart: old+1
  - get: {key: x, timeout: 15s, may_fail: true}
finish: {converge: false}
