# The others may compact the entries that the crashed victim lacks.
- {fault: kill, target: $victim}
- agree: {nodes: 2}
- repeat: {times: {min: 5, max: 14}, steps: [{start: {target: $sender, wait: false}}]}
- agree: {nodes: 2}
- expect: {log_bytes: {at_most: 1999}}
- restart: $victim
- agree: {nodes: 3}
- {include: check_one_leader.yml, with: {as: first}}
