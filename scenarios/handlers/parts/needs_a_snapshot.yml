# The node $who misses a snapshot's worth of entries. The fault $fault then holds that snapshot.
- {fault: kill, target: $who}
- put: {key: filler, past_snapshot: true, at: first}
- {fault: hold, id: $fault, dst: $who, messages: [install_snapshot]}
- restart: $who
