# Entries just above the limits that messages often have: 64 KiB, 1 MiB and 4 MiB. A server may
# refuse a value. If it accepts one, a follower must get it from the log, and must have it after a
# restart.
# Fails with: log_never_synced, in five_of_220kb
version: 1
name: large entries
description: The node that was away leads with each value that was accepted.
tags: [replication, combination]
other_sizes: [5]
cluster: {nodes: 3}
parts:
  values:
    five_of_220kb:
      steps: [{include: ../parts/five_values.yml, with: {bytes: 220000}}]
    five_of_850kb:
      steps: [{include: ../parts/five_values.yml, with: {bytes: 850000}}]
    one_of_4200kb:
      steps: [put: {key: x, value_size: 4200000, retry: false, may_fail: true}]
steps:
  - include: ../parts/before_it_leaves.yml
  - {fault: kill, target: gone}
  - $values
  - restart: gone
  - {name: it catches up from the log, agree: {nodes: 3, timeout: 30s}}
  - {fault: kill, target: all}
  - restart: all
  - include: ../parts/shows_its_state.yml
