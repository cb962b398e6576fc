# SPDX-License-Identifier: Apache-2.0
# Clients take locks, and leave some without a release. Then the wall clock of $jumper goes back.
- wait_for: {leader: stable, as: first, timeout: 15s}
- sleep: 1500ms
- {fault: clock, target: $jumper, jump: -1m}
- set: {rate: 10}
- {name: the wall clock catches up, sleep: 65s}
