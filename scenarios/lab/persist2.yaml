# 6.5840 TestPersist23C. Five times, two nodes miss a command and restart. A third node restarts and
# joins them: only its disk has that command, so only it can lead.
# Fails with: log_not_persisted
version: 1
name: persist2
tags: [lab, raft, part_c, persistence, kill]
points: [restart.log]
include: parts/raft.yml
cluster: {nodes: 5}
steps:
  - include: parts/persist2_round.yml
  - name: the other rounds, which a server skips
    if_supported: true
    serial:
      - include: ../parts/not_on_a_server.yml
      - repeat: {times: 4, steps: [include: parts/persist2_round.yml]}
  - agree: {nodes: 5}
