# Offers a command to every node, and waits up to 380 ms for it. It runs as long as the lab's driver
# sleeps.
- repeat:
    duration: 15s
    steps:
      - start: {target: up, as: $offer}
      - only_if: {accepted: $offer}
        serial:
          # The lab looks after 10 ms. Its sample run has half the commands of that pace, and a
          # solution that resends its whole log costs their square.
          - sleep: 20ms
          - wait_for: {applied: {commands: $offer, at_least: 1}, timeout: 360ms, may_fail: true}
      - {unless: {accepted: $offer}, sleep: $pause}
