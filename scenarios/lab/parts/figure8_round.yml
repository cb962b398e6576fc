# Every node is offered a command, and a leader that accepts it crashes soon after.
- start: {target: up, as: offer}
- include: figure8_sleep.yml
- {only_if: {accepted: offer}, fault: kill, target: offer}
- only_if: {count: {of: up, at_most: 2}}
  serial:
    - {mark: drawn, nodes: one}
    - {only_if: {down: drawn}, restart: drawn}
