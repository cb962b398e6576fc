# 6.5840 TestFigure8Unreliable3C. 1,000 rounds isolate leaders on the unreliable network; from round
# 200 on, most replies are very late. At the end all five nodes must agree within ten seconds, while
# the network stays as it is.
# Fails with: old_term_committed_by_counting
version: 1
name: figure8 unreliable
tags: [lab, raft, part_c, partition, unreliable]
needs: [accepted, reordering]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - {fault: unreliable}
  - agree: {nodes: 1}
  - repeat: {times: 200, steps: [{include: parts/figure8_unreliable_round.yml}]}
  - {fault: long_reordering}
  - repeat: {times: 800, steps: [{include: parts/figure8_unreliable_round.yml}]}
  - heal: isolated
  - agree: {nodes: 5}
