# One round of churn.yml.
- {chance: 20, disconnect: one}
- chance: 50
  serial:
    - {mark: drawn, nodes: one}
    - {only_if: {down: drawn}, restart: drawn}
    - heal: drawn
- {chance: 20, fault: kill, target: one, may_not_match: true}
- sleep: 700ms
