# No node is heard until the followers have timed out. Then their messages arrive, node by node.
# Requests meet rivals, leaders and voters of the same term, and votes come back to a node that has
# moved on. The checks judge each vote and each victory.
# Fails with: candidate_votes_for_rival
version: 1
name: contested elections
description: No node votes twice in a term, or counts a vote of another term.
tags: [guide, election]
points: [vote.rival]
other_sizes: [5]
cluster: {nodes: 3, profile: figure2}
steps:
  - repeat:
      times: 16
      steps:
        - {fault: hold, id: first, src: n1, may_not_match: true}
        - {fault: hold, id: second, src: n2, may_not_match: true}
        - {fault: hold, id: third, src: n3, may_not_match: true}
        - parallel:
            - serial: [{sleep: {min: 250ms, max: 550ms}}, {heal: first}]
            - serial: [{sleep: {min: 250ms, max: 550ms}}, {heal: second}]
            - serial: [{sleep: {min: 250ms, max: 550ms}}, {heal: third}]
        - sleep: 60ms
  - {name: there were more candidacies than rounds, expect: {messages: {type: request_vote, at_least: 34}}, premise: true}
  - {agree: {nodes: 3}, if_supported: true}
