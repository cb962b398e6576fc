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
  - repeat:
      times: 5
      steps:
        - agree: {nodes: 5}
        - {include: parts/check_one_leader.yml, with: {as: first}}
        - disconnect: [first+1, first+2]
        - agree: {nodes: 3}

        - disconnect: [first, first+3, first+4]
        - {fault: kill, target: [first+1, first+2]}
        - restart: down
        - heal: [first+1, first+2]
        - sleep: 1s
        - {fault: kill, target: first+3}
        - restart: down
        - heal: first+3
        - agree: {nodes: 3}
        - heal: all
  - agree: {nodes: 5}
