# The link between the leader n1 and the follower n2 fails for 400 ms, longer than an election
# timeout, works for 200 ms, and fails again, six times. n2 must not depose n1, neither while the
# link is down nor when it returns: PreVote fails because n3 still follows n1.
# Fails with: outsider_deposes_leader
version: 1
name: flapping link
description: n1 leads the same term throughout, and clients are served all the time.
tags: [availability, partition]
needs: [pre_vote]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - transfer: n1
  - {name: start of the measurement, fault: delay, id: mark, latency: 1ms, duration: 4s}
  - repeat:
      times: 6
      steps:
        - {fault: partition, links: [[n1, n2], [n2, n1]], duration: 400ms}
        - sleep: 600ms
        - expect: {leader: one, is: n1}
  - expect: {term_at_most: 6}
  - expect: {acknowledged: {by: n1, since: mark, at_least: 120}}
