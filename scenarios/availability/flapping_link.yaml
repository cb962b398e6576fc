# The link between the leader and a follower fails for 400 ms, longer than an election timeout, works
# for 200 ms, and fails again, six times. The follower must not depose the leader, neither while the
# link is down nor when it returns: PreVote fails because the third node still follows.
# Fails with: outsider_deposes_leader
version: 1
name: flapping link
description: One node leads the same term throughout, and clients are served all the time.
tags: [availability, partition]
needs: [pre_vote]
points: [pre_vote.leader_alive]
cluster: {nodes: 3}
workload: {clients: 4, rate: 40}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: start of the measurement, fault: delay, id: mark, latency: 1ms, duration: 4s}
  - repeat:
      times: 6
      steps:
        - {fault: partition, links: [[first, first+1], [first+1, first]], duration: 400ms}
        - sleep: 600ms
        - expect: {leader: one, is: first}
  - expect: {term_unchanged: first}
  - {expect: {acknowledged: {by: all, since: mark, at_least: 48}}, premise: true}
