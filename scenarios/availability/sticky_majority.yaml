# n5 receives nothing, but all others hear it. It runs without PreVote, so it asks for votes in ever
# higher terms. Only leader stickiness keeps n2 to n4 with their leader n1.
# Fails with: outsider_deposes_leader
version: 1
name: sticky majority
description: No node votes for n5, n1 leads on, and clients are served all the time.
tags: [availability, partition]
needs: [leader_stickiness]
cluster: {nodes: 5, node_settings: {n5: {pre_vote: false}}}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - transfer: n1
  - {name: n5 receives nothing, fault: partition, id: deaf, isolate: n5, direction: to}
  - repeat:
      times: 4
      steps:
        - sleep: 500ms
        - expect: {leader: one, is: n1}
  - {name: n5 asked for votes again and again, expect: {messages: {type: request_vote, at_least: 12}}}
  - expect: {acknowledged: {by: n1, since: deaf, at_least: 100}}
