# Isolated leaders get commands too. The connected leader is isolated in half of the rounds.
- start: {target: all, as: offer}
- include: figure8_sleep.yml
- {chance: 50, only_if: {accepted: offer}, disconnect: offer}
- {only_if: {count: {of: connected, at_most: 2}}, heal: one}
