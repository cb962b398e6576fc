# One round of persist2.yaml.
- agree: {nodes: 5}
- {include: check_one_leader.yml, with: {as: first}}
- disconnect: [first+1, first+2]
- agree: {nodes: 3}

- disconnect: [first, first+3, first+4]
- {fault: kill, target: [first+1, first+2]}
- restart: down
- heal: [first+1, first+2]
- sleep: 1s
- {fault: kill, target: first+3}
- restart: down
- heal: first+3
- agree: {nodes: 3}
- heal: all
