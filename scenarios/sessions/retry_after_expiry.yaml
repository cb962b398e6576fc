# Bob's append is committed without an answer. Another client pushes his session out of the store
# before he asks again. The store cannot know whether it has executed the request.
# Fails with: expired_session_starts_anew
version: 1
name: retry after expiry
description: The store refuses the retry, and the append takes effect once.
tags: [sessions, crash]
needs: [noop_on_election]
cluster: {nodes: 3, max_sessions: 1}
steps:
  - elect: {node: n1, keep: true}
  - wait_for: {applied: {log_index: 1, exactly: 3}}
  - {fault: loss, percent: 100, dst: n1}
  - append: {client: bob, key: x, value: b, at: n1, wait: false, may_fail: true}
  - {wait_for: {entry: {log_index: 2, in: all}}, premise: true}
  - {fault: kill, target: n1}
  - elect: {node: n2, keep: true}
  - put: {key: y, at: n2}
  - resend: {client: bob, at: n2}
  - sleep: 100ms
  - get: {key: x, value: b, at: n2}
  - wait_for: {errors: {type: expired, at_least: 1}}
