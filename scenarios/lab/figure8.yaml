# 6.5840 TestFigure83C. In each of 1,000 rounds every node is offered a command, and a leader that
# accepts it crashes soon after. Later leaders inherit entries of many terms, as in Figure 8 of the
# paper.
# Fails with: log_not_persisted
version: 1
name: figure8
tags: [lab, raft, part_c, persistence, kill]
points: [restart.log]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - agree: {nodes: 1}
  - repeat: {times: 50, steps: [include: parts/figure8_round.yml]}
  - name: the other rounds, which a server skips
    if_supported: true
    serial:
      - repeat: {times: 950, steps: [include: parts/figure8_round.yml]}
      - expect: {snapshot_bytes: {at_most: 0}}
  - restart: all
  - agree: {nodes: 5}
