# After one quiet second, a coin puts each node on one of two sides, about once per second. Clients
# reach all nodes.
- clients: resume
- sleep: 1s
- parallel:
    - serial: [{sleep: 5s}, {clients: pause}]
    - repeat:
        duration: 5s
        steps:
          - {fault: partition, groups: [some], may_not_match: true}
          - sleep: {min: 1000ms, max: 1199ms}
          - heal: {nodes: all}
- sleep: 1s
