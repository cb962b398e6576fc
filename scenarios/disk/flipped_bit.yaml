# One bit flips in the middle of a follower's log. The follower must refuse the file: if it cut the
# log there, it would forget entries that it has acknowledged (Alagappan et al., "Protocol-Aware
# Recovery for Consensus-Based Storage", 2018).
# Fails with: damage_taken_for_a_torn_tail
version: 1
name: flipped bit
description: A node refuses a damaged log, and the others go on without it.
tags: [disk, incident]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3, times: 20}
  - {mark: old, nodes: leader}
  - {name: a quorum needs the other follower, fault: partition, id: behind, isolate: old+2}
  - put: {key: x, value: kept}
  - {fault: kill, target: old}
  - {fault: corrupt_file, id: damaged, target: old+1, damage: flip_bit, part: body}
  - restart: damaged
  - heal: behind
  - {name: no quorum has the value, get: {client: reader, key: x, timeout: 2s, may_fail: true}}
  - restart: old
  - get: {key: x, value: kept}
  - agree: {nodes: 2}
