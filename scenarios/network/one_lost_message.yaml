# Exactly one message is lost: the one by which the leader asks its successor to start an election.
# The leader sends it again, or the transfer runs into its deadline and the next attempt succeeds.
# Fails with: transfer_never_aborted
version: 1
name: one lost message
description: A lost TimeoutNow delays a transfer of leadership, and no more.
tags: [network, loss, transfer]
points: [transfer.timeout_now]
cluster: {nodes: 3, election_timeout: {min: 500ms, max: 1s}}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: loss, id: lost, percent: 100, messages: [timeout_now], next: 1}
  - transfer: {to: first+1, timeout: 100ms, may_fail: true}
  - transfer: first+1
  - {expect: {messages: {type: timeout_now, counted: sent, at_least: 2}}, premise: true}
  - {expect: {affected: {by: lost, at_least: 1, at_most: 1}}, premise: true}
