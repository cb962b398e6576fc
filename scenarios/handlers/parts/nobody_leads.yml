# All timers stand still afterwards, so the next node that is thawed becomes the only candidate.
- {mark: third, nodes: first}
- {mark: receiver, nodes: first+1}
- {mark: sender, nodes: first+2}
- {fault: freeze_timers, target: third}
- {fault: kill, target: third}
- restart: third
