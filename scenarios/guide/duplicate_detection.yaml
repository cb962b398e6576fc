# Duplicate detection as in the Students' Guide. n1 copies an append and a compare-and-set to its
# followers, and crashes before it can answer. Both clients ask again at n2, so each command is in
# the log twice.
# Fails with: retry_executed_again, retry_gets_no_saved_result
version: 1
name: duplicate detection
description: Each command takes effect once, and the retry gets the first result.
tags: [guide, sessions]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: {node: n1, keep: true}
  - put: {key: y, value: a, at: n1}
  - {wait_for: {entry: {log_index: 1, in: all}}, premise: true}  # n1 sends entries only to followers that answered
  - {fault: loss, percent: 100, dst: n1}
  - append: {client: alice, key: x, value: a, at: n1, wait: false}
  - cas: {client: bob, key: y, from: a, to: b, at: n1, wait: false}
  - {wait_for: {entry: {log_index: 3, in: all}}, premise: true}
  - {fault: kill, target: n1}
  - elect: {node: n2, keep: true}
  - resend: {client: alice, at: n2}
  - resend: {client: bob, at: n2}
  - wait_for: {operation: {client: alice, is: ok}}
  - wait_for: {operation: {client: bob, is: ok}}
  - expect: {commit_index: {of: n2, at_least: 5}}
  - get: {key: x, value: a, at: n2}
  - get: {key: y, value: b, at: n2}
