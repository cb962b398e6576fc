# With its timers running, a receiver that has kept the wrong role shows that. Then it leads, and so
# shows its log and its store.
- heal: {nodes: receiver}
- sleep: 100ms
- heal: all
- agree: {nodes: 3}
- {elect: {node: receiver}, premise: true}
- get: {key: x}
- get: {key: y}
