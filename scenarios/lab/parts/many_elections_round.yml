# One round of many_elections.yaml.
- disconnect: {random: 3}
- include: check_one_leader.yml
- heal: all
