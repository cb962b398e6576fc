# The leader's clock slows down little by little, until its heartbeats come too late and the others
# elect a new leader. Then a clock leaps ahead, as after the migration of a virtual machine.
# Fails with: follower_never_times_out
version: 1
name: clock drift
description: A drifting clock costs a leader its office, and no wrong clock causes a wrong answer.
tags: [faults, clock]
needs: [heartbeat_interval]
points: [timeout.follower]
cluster: {nodes: 3, election_timeout: {min: 300ms, max: 600ms}, heartbeat_interval: 100ms}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: clock, id: slowing, target: first, rate: 0.1, drift: 2s}
  - sleep: 800ms
  - {name: the clock is still good enough, expect: {leader: one, is: first}}
  - wait_for: {leader: one, is_not: first, as: second, timeout: 20s}
  - heal: slowing
  - {fault: clock, target: second, skew: 10s}
  - sleep: 100ms
  - agree: {nodes: 3}
