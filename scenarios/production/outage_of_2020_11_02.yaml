# On 2020-11-02 a switch at Cloudflare failed in part. One etcd member no longer heard the leader,
# while the third heard both, and elections kept the cluster from serving writes. The incident
# lasted six and a half hours. PreVote cures it: outage_of_2020_11_02_figure2.yaml shows the cluster
# without.
# Fails with: outsider_deposes_leader
version: 1
name: outage of 2020 11 02
description: n1 leads the same term throughout, and clients are served all the time.
tags: [production, partition]
needs: [pre_vote]
points: [pre_vote.leader_alive]
cluster:
  nodes: 3
  node_settings:
    n1: {election_timeout: {min: 700ms, max: 900ms}}
    n3: {election_timeout: {min: 3s, max: 4s}}
# n2 may pass a request on to n1, whose answer is lost. Its client must not wait long for that.
workload: {clients: 4, rate: 100, request_timeout: 200ms}
steps:
  - elect: n1
  - {name: n2 does not hear n1, fault: partition, id: cut, links: [[n1, n2]]}
  - mark: outage
  - sleep: 2500ms
  - expect: {gap: {at_most: 600ms, since: outage}}
  - expect: {term_unchanged: outage}
