# The node $who misses a snapshot's worth of entries. The fault $fault will hold that snapshot
# once the node has restarted.
- {fault: kill, target: $who}
- put: {key: filler, past_snapshot: true, at: first}
- {fault: hold, id: $fault, dst: $who, messages: [install_snapshot]}
