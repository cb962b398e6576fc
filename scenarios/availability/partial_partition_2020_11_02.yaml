# The situation of the Cloudflare outage of 2020-11-02: the leader n1 and the follower n2 cannot
# reach each other, but both reach n3. Without PreVote n2 starts one election after the other, in
# ever higher terms. Without leader stickiness as well, n1 and n2 depose each other forever.
# Fails with: outsider_deposes_leader
version: 1
name: partial partition of 2020-11-02
description: n1 leads the same term throughout, and clients are served all the time.
tags: [availability, partition]
needs: [pre_vote]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - transfer: n1
  - {name: n1 and n2 cannot reach each other, fault: partition, id: cut, links: [[n1, n2], [n2, n1]]}
  - sleep: 3s
  - expect: {leader: one, is: n1}
  - expect: {term_at_most: 6}
  - expect: {acknowledged: {by: n1, since: cut, at_least: 100}}
  - agree: {nodes: 2, timeout: 2s}
