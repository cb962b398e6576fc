# Election timeouts are at least two seconds, so only the transfer can make the target lead in time.
# Fails with: transfer_without_catching_up, in lagging-idle
version: 1
name: handover
description: The leader lets the target catch up, and the target wins the next term.
tags: [transfer, combination]
points: [transfer.timeout_now]
cluster: {nodes: 3, election_timeout: {min: 2s, max: 3s}}
parts:
  target:
    up_to_date: {}
    lagging:
      steps:
        - {fault: hold, dst: heir, messages: [append_entries], entries: some, duration: 300ms}
        - agree: {nodes: 2, times: 2}
    restarted:
      steps:
        - {fault: kill, target: heir}
        - put: {key: x, value: missed}
        - restart: heir
        - agree: {nodes: 3}
  clients:
    idle: {}
    writing:
      steps:
        - put: {client: open, key: x, wait: false, may_fail: true}
steps:
  - wait_for: {leader: stable, as: first, timeout: 15s}
  - put: {key: x, value: old}
  - agree: {nodes: 3}
  - {mark: heir, nodes: first+1}
  - $target
  - $clients
  - transfer: {to: heir, timeout: 950ms}
  - get: {key: x}
