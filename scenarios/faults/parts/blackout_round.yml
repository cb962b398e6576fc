# One round of blackout.yaml.
- agree: {nodes: 5}
- sleep: 200ms
- {when: {message: {messages: [append_entries_reply], entries: some}}, fault: blackout, premise: true}
- expect: {leader: none}
- restart: all
