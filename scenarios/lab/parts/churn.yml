# Three clients submit commands while nodes are isolated, killed and brought back at random.
- parallel:
    - {include: churn_client.yml, with: {offer: offer1, pause: 79ms}}
    - {include: churn_client.yml, with: {offer: offer2, pause: 96ms}}
    - {include: churn_client.yml, with: {offer: offer3, pause: 113ms}}
    - serial:
        - repeat:
            times: 20
            steps:
              - {chance: 20, disconnect: one}
              - chance: 50
                serial:
                  - {mark: drawn, nodes: one}
                  - {only_if: {down: drawn}, restart: drawn}
                  - heal: drawn
              - {chance: 20, fault: kill, target: one, may_not_match: true}
              - sleep: 700ms
        - sleep: 1s
        - heal: all
        - restart: all
- sleep: 1s
- agree: {nodes: 5}
