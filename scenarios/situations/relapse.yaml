# One leader loses a follower twice, under writes. What it keeps about the follower must not wear out.
# Fails with: lost_entries_never_resent, in cut_off
version: 1
name: relapse
description: The follower catches up each time, and then counts for a quorum.
tags: [replication, combination]
cluster: {nodes: 3}
parts:
  how:
    killed:
      steps: [{fault: kill, target: gone}]
    cut_off:
      steps: [{fault: partition, isolate: gone}]
steps:
  - include: ../parts/before_it_leaves.yml
  - repeat:
      times: 2
      steps:
        - $how
        - put: {key: x, times: 20, at: first}
        - include: ../parts/comes_back.yml
        - agree: {nodes: 3}
  - {fault: kill, target: first+2}
  - put: {key: x}
