# The situation of the Cloudflare outage of 2020-11-02: the leader and a follower cannot reach each
# other, but both reach the third node. Without PreVote the follower starts one election after the
# other, in ever higher terms. Without leader stickiness as well, the two depose each other forever.
# Fails with: outsider_deposes_leader
version: 1
name: partial partition of 2020-11-02
description: One node leads the same term throughout, and clients are served all the time.
tags: [availability, partition]
needs: [pre_vote]
points: [pre_vote.leader_alive]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: the leader and one follower cannot reach each other, fault: partition, id: cut, links: [[first, first+1], [first+1, first]]}
  - sleep: 3s
  - expect: {leader: one, is: first}
  - expect: {term_unchanged: first}
  - {expect: {acknowledged: {by: all, since: cut, at_least: 100}}, premise: true}
  - agree: {nodes: 2}
