# The re-appearing indices of the Students' Guide, with its commands C1 to C5. n1 returns index 2
# for C2, discards C2, and returns index 2 again for C4. In the end C2 is committed there after all.
# Fails with: truncated_means_failed, answered_by_index_alone
version: 1
name: reappearing indices
description: The log is C1, C2, C5. n1 reports neither C2 as failed nor C4 as done.
tags: [guide, sessions]
points: [conflict.replaced]
cluster: {nodes: 5, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - {fault: loss, percent: 100, src: n1, dst: [n3, n4, n5], messages: [append_entries]}
  - append: {client: ann, key: x, value: C1, at: n1, wait: false, retry: false, may_fail: true}
  - {wait_for: {operation: {client: ann, is: accepted, log_index: 1}}, premise: true}
  - append: {client: bob, key: x, value: C2, at: n1, wait: false, retry: false, may_fail: true}
  - {name: C1 and C2 reach only n2, wait_for: {entry: {log_index: 2, in: n2}}, premise: true}

  - {fault: loss, percent: 100, src: n3, dst: [n2, n4, n5], messages: [append_entries]}
  - elect: {node: n3, keep: true}
  - append: {client: cay, key: x, value: C3, at: n3, wait: false, retry: false, may_fail: true}
  - {name: C3 replaces them on n1, wait_for: {last_index: {of: n1, at_most: 1}}, premise: true}
  - {fault: kill, target: n3}

  - {fault: loss, percent: 100, src: n1, dst: n2, messages: [append_entries]}
  - elect: {node: n1, keep: true}
  - append: {client: dan, key: x, value: C4, at: n1, wait: false, retry: false, may_fail: true}
  - {name: index 2 appears again, wait_for: {operation: {client: dan, is: accepted, log_index: 2}}, premise: true}

  - elect: {node: n2, keep: true}
  - append: {client: eve, key: x, value: C5, at: n2}
  - wait_for: {applied: {log_index: 3, at_least: 4}}
  - get: {key: x, value: C1C2C5, at: n2}
