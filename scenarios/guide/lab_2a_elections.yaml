# The goals of part 2A of MIT 6.824's Raft lab: one leader is elected, it stays while nothing fails,
# and another takes over when it crashes or loses its packets.
# Fails with: follower_never_times_out, heartbeat_does_not_reset_timer
version: 1
name: lab 2a elections
description: The term does not change without a fault, and each fault brings a new leader.
tags: [guide, election]
points: [timeout.follower]
other_sizes: [5]
cluster: {nodes: 3, profile: figure2, election_timeout: {min: 300ms, max: 600ms}, heartbeat_interval: 100ms}
steps:
  - wait_for: {leader: stable, as: first}
  - mark: elected
  - sleep: 1s
  - {expect: {term_unchanged: elected}, if_supported: true}
  - {expect: {messages: {type: pre_vote, counted: sent, since: elected, at_most: 0}}, if_supported: true}
  - {fault: kill, target: first}
  - {put: {key: x, value: a}, if_supported: true}
  - wait_for: {leader: one, is_not: first}
  - restart: first
  - wait_for: {leader: stable, as: second}
  - {fault: partition, isolate: second}
  - wait_for: {leader: one, is_not: second}
