# The node $who becomes a candidate, and stays one. Other faults must keep it from winning.
- heal: {nodes: $who}
- {when: {role: candidate, of: $who, timeout: 3s}, fault: freeze_timers, target: $who, premise: true}
