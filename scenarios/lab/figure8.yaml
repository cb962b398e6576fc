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
  - repeat:
      times: 1000
      steps:
        - start: {target: up, as: offer}
        - include: parts/figure8_sleep.yml
        - {only_if: {accepted: offer}, fault: kill, target: offer}
        - only_if: {count: {of: up, at_most: 2}}
          serial:
            - {mark: drawn, nodes: one}
            - {only_if: {down: drawn}, restart: drawn}
  - restart: all
  - agree: {nodes: 5}
