# The example of "Implementing Raft: leader election using an example": n1, n2 and n3 start with
# election timeouts of 202, 293 and 282 ms and heartbeats every 50 ms. n1 times out first, starts
# the election of term 1, gets both other votes and leads.
# Fails with: heartbeat_does_not_reset_timer
version: 1
name: walkthrough
tags: [guide, election]
needs: [first_election]
points: [election.won]
cluster:
  nodes: 3
  profile: figure2
  heartbeat_interval: 50ms
  node_settings:
    n1: {election_timeout: 202ms}
    n2: {election_timeout: 293ms}
    n3: {election_timeout: 282ms}
steps:
  - {name: n1 leads term 1, wait_for: {leader: stable, is: n1, term: 1, timeout: 2s}}
  - {name: n1 started the election, expect: {started_election: n1, term: 1}}
  - sleep: 1s
  - {name: no other election followed, expect: {leader: stable, is: n1, term: 1}}
