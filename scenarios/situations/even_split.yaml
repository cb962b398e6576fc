# A cluster of an even size is cut in two. Half of the voters are no majority.
# Fails with the bug: half_commits, in four
version: 1
name: even split
description: Neither half acknowledges a write, and the cluster serves again afterwards.
tags: [partition, combination]
parts:
  nodes:
    two:
      cluster: {nodes: 2}
      variables: {half: [n1]}
    four:
      cluster: {nodes: 4}
      variables: {half: [n1, n3]}
steps:
  - wait_for: {leader: stable, as: first}
  - put: {key: x}
  - {fault: partition, groups: [$half]}
  - put: {client: bob, key: x, at: first, retry: false, may_fail: true, timeout: 100ms}
  - expect: {operation: {client: bob, is: failed}}
  - sleep: 600ms
  - put: {client: bob, key: x, may_fail: true, timeout: 200ms}
  - expect: {operation: {client: bob, is: failed}}
  - include: ../parts/everyone_is_asked.yml
  - heal: all
  - put: {key: x}
