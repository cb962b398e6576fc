# One follower has lost the leader, and keeps campaigning. Then the other loses it too. If that one
# votes at once, the old leader may still hold a lease. Each round is a try at that short window.
# Fails with the bug: restart_ends_promise, in restarts, on the library
version: 1
name: eager successor
description: The old leader does not answer with a value that its successor has overwritten.
tags: [reads, combination]
cluster: {nodes: 3}
parts:
  the_voter:
    runs_on:
      variables: {rounds: 1}
      steps:
        - wait_for: {message: {src: old+2, messages: [pre_vote, request_vote]}, may_fail: true}
        - {fault: partition, isolate: old, may_not_match: true}
    restarts:
      variables: {rounds: 4}
      steps:
        - {name: the next campaign is about to begin, sleep: 160ms}
        - {fault: partition, isolate: old, may_not_match: true}
        - {fault: kill, target: old+1, restart_after: 0ms}
steps:
  - repeat:
      times: $rounds
      steps:
        - wait_for: {leader: stable, as: old, timeout: 10s}
        - put: {key: x}
        - agree: {nodes: 3}
        - {fault: partition, links: [[old, old+2], [old+2, old]]}
        - wait_for: {message: {src: old+2, dst: old+1, messages: [pre_vote, request_vote]}}
          premise: true
        - sleep: 10ms
        - $the_voter
        - wait_for: {leader: one, is_not: old}
        - put: {key: x, at: [old+1, old+2]}
        - get: {client: bob, key: x, at: old, retry: false, may_fail: true, timeout: 20ms}
        - heal: all
