# All nodes are down for one second.
- {fault: kill, target: all}
- sleep: 1s
- restart: all
