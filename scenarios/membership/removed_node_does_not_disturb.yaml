# n4 is removed while it is isolated, so it does not know. It runs without PreVote and asks for
# votes in ever higher terms, also after the partition. The followers have heard from n1, and n1
# from a quorum: they refuse, and ignore n4's term.
# Fails with: outsider_deposes_leader
version: 1
name: removed node does not disturb
description: n1, which removed n4, leads on, and clients are served all the time.
tags: [membership, election, partition]
needs: [leader_stickiness]
cluster: {nodes: 4, node_settings: {n4: {pre_vote: false}}}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - transfer: n1
  - {name: n4 is isolated, fault: partition, id: cut, isolate: n4}
  - remove: n4
  - expect: {voters: [n1, n2, n3]}
  - {name: n4 asks for votes in isolation, sleep: 1s}
  - {name: n4 asks the others for votes, heal: cut}
  - {name: start of the measurement, fault: delay, id: mark, latency: 1ms, duration: 2s}
  - repeat:
      times: 4
      steps:
        - sleep: 500ms
        - expect: {leader: one, is: n1}
  - expect: {acknowledged: {by: n1, since: mark, at_least: 100}}
