# SPDX-License-Identifier: Apache-2.0
# A leader that steps down answers "leadership lost" for a statement that the others may still
# commit. go-dqlite turns that into driver.ErrBadConn, which tells Go's database/sql that nothing
# was done, so it sends the statement to the next leader. With `--kind dqlite` the run passes.
version: 1
name: dqlite write twice
description: The Go client repeats a committed write, which undoes a later one.
tags: [dqlite, known_bug, partition]
scaled_by: 1
cluster: {kind: "dqlite:WRITES=go", nodes: 3}
steps:
  - wait_for: {leader: stable, as: old, timeout: 30s}
  - put: {key: x, at: old, timeout: 20s}
  # The followers get the next entry, and the leader gets no answer.
  - {fault: partition, links: [[old+1, old], [old+2, old]]}
  - put: {client: early, key: x, value: "1", at: old, wait: false, retry: false, may_fail: true, timeout: 40s}
  - sleep: 300ms
  - {fault: partition, isolate: old}
  - wait_for: {leader: one, is_not: old, as: new, timeout: 30s}
  - cas: {key: x, from: "1", to: "2", at: new, timeout: 20s}
  - heal: all
  - sleep: 4s
  - get: {key: x, at: new, timeout: 20s}
finish: {timeout: 40s}
time_limit: 120s
