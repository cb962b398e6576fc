# Clients ask a follower, which may pass their requests on. One of those goes wrong on its way.
# Fails with the bug: pools_late_line, in is_answered_late
version: 1
name: relays
description: Each later request gets its own answer.
tags: [reads, combination]
other_sizes: [5]
cluster: {nodes: 3}
parts:
  request:
    is_answered_late:
      steps:
        - {fault: freeze_timers, target: [first+1, first+2], if_supported: true}
        - {fault: pause, target: first}
        - get: {client: early, key: x, at: relay, retry: false, may_fail: true, timeout: 1200ms}
        - heal: all
    cannot_be_sent:
      steps:
        - {fault: kill, target: first}
        - name: the first read may go to a connection that is still open
          get: {client: early, key: x, at: relay, retry: false, may_fail: true, timeout: 20ms}
        - get: {client: early, key: x, at: relay, retry: false, may_fail: true, timeout: 20ms}
        - restart: first
    loses_its_connection:
      steps:
        - {fault: hold, id: answers, dst: first, messages: [append_entries_reply], entries: some}
        - put: {client: early, key: z, at: relay, wait: false, retry: false, may_fail: true}
        - put: {client: direct, key: z, at: first, wait: false, retry: false, may_fail: true}
        - sleep: 20ms
        - {fault: reset, target: relay, may_not_match: true, if_supported: true}
        - heal: answers
    is_large:
      description: A follower that serves a small write serves one that its leader takes.
      steps:
        - put: {client: small, key: z, at: relay, retry: false, may_fail: true}
        - put: {client: large, key: z, value_size: 70000, at: first, retry: false, may_fail: true}
        - only_if: {operation: {client: small, is: ok}}
          serial:
            - only_if: {operation: {client: large, is: ok}}
              serial:
                - put: {key: z, value_size: 70000, at: relay, may_fail: true, timeout: 5s}
                - {expect: {term_unchanged: first}, premise: true}
                - expect: {operation: {is: ok}}
steps:
  - wait_for: {leader: stable, as: first}
  - {mark: relay, nodes: first+1}
  - put: {key: x}
  - put: {key: y}
  - get: {key: y, at: relay, retry: false, may_fail: true, timeout: 100ms}
  - $request
  - {elect: first, if_supported: true}
  - repeat:
      times: 3
      steps:
        - parallel:
            - get: {client: ann, key: y, at: relay, retry: false, may_fail: true, timeout: 100ms}
            - get: {client: bob, key: z, at: relay, retry: false, may_fail: true, timeout: 100ms}
            - put: {client: cay, key: x, at: relay, retry: false, may_fail: true, timeout: 100ms}
