# A node that grants a vote resets its timer (Students' Guide, on livelocks). n1 and n2 time out
# every 800 ms, 400 ms apart, and a vote travels for 550 ms. Without the reset each voter would
# start the next term before its vote has arrived.
# Fails with: vote_does_not_reset_timer
version: 1
name: livelock by an impatient voter
description: n2 gives n1 the time to win.
tags: [guide, election, delay]
needs: [first_election]
points: [election.won]
cluster:
  nodes: 3
  profile: figure2
  election_timeout: 800ms
  node_settings: {n3: {election_timeout: 2s}}
steps:
  - {fault: kill, target: n3}
  - {fault: kill, target: n2, restart_after: 400ms}
  - {fault: delay, latency: 550ms, messages: [request_vote_reply]}
  - put: {key: x, value: a, timeout: 5s, may_fail: true}
  - expect: {term_at_most: 3}
  - expect: {operation: {client: clerk, is: ok}}
