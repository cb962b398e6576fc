# The lab's snapcommon(): 30 rounds of $round. The leader is the victim in every third.
- agree: {nodes: 3}
- {include: check_one_leader.yml, with: {as: first}}
- repeat:
    times: 10
    steps:
      - {include: $round, with: {victim: first+1, sender: first}}
      - {include: $round, with: {victim: first, sender: first+1}}
      - {include: $round, with: {victim: first+1, sender: first}}
- expect: {snapshot: {of: all, log_index: 10}}
