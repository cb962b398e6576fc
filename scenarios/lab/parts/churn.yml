# Three clients submit commands while nodes are isolated, killed and brought back at random.
- race:
    - {include: churn_client.yml, with: {offer: offer1, pause: 79ms}}
    - {include: churn_client.yml, with: {offer: offer2, pause: 96ms}}
    - {include: churn_client.yml, with: {offer: offer3, pause: 113ms}}
    - serial:
        - repeat: {times: 8, steps: [include: churn_round.yml]}
        - name: the other rounds, which a server skips
          if_supported: true
          serial:
            - include: ../../parts/not_on_a_server.yml
            - repeat: {times: 12, steps: [include: churn_round.yml]}
        - sleep: 1s
- heal: all
- restart: all
- sleep: 1s
- agree: {nodes: 5}
