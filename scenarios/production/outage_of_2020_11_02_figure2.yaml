# The partition of outage_of_2020_11_02.yaml, with the rules of Figure 2 alone. n2 cannot win,
# because it lacks entries. But each of its elections raises the term and deposes n1.
# Fails with: logs_not_compared
version: 1
name: outage of 2020 11 02 figure2
description: The cluster stays correct, but the terms keep rising and clients are hardly served.
tags: [production, partition]
needs: [figure2]
cluster:
  nodes: 3
  profile: figure2
  node_settings:
    n1: {election_timeout: {min: 700ms, max: 900ms}}
    n3: {election_timeout: {min: 3s, max: 4s}}
workload: {clients: 4, rate: 100}
steps:
  - elect: {node: n1, keep: true}
  - {name: n2 does not hear n1, fault: partition, id: cut, links: [[n1, n2]]}
  - put: {key: x, value: a, at: n1}
  - elect: n1
  - sleep: 2500ms
  - expect: {current_term: {of: n1, at_least: 6}}
  - {name: 250 without the partition, expect: {acknowledged: {by: all, since: cut, at_most: 150}}}
