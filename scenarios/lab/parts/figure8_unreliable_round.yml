# Isolated leaders get commands too. The connected leader is isolated in half of the rounds. As in
# the lab, a reply that is already late still reaches it.
- start: {target: all, as: offer}
- include: figure8_sleep.yml
- {chance: 50, only_if: {accepted: offer}, fault: partition, isolate: offer, in_flight: deliver}
- {only_if: {count: {of: connected, at_most: 2}}, heal: one}
