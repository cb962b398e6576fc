# n3 misses writes until the leader sends it a snapshot. Afterwards all three nodes are up, and the
# fault `snapshot` holds its first message.
- {fault: hold, id: snapshot, dst: n3, messages: [install_snapshot], next: 1}
- repeat:
    times: 3
    until: {affected: {by: snapshot, at_least: 1}}
    steps:
      - {fault: kill, target: n3, may_not_match: true}
      - put: {key: filler, past_snapshot: true, at: [n1, n2]}
      - {name: a server may compact only now and then, sleep: 300ms}
      - {name: or keep old entries in memory, fault: kill, target: [n1, n2]}
      - restart: [n1, n2]
      - agree: {nodes: 2}
      - restart: n3
      - wait_for: {affected: {by: snapshot, at_least: 1}, timeout: 2s, may_fail: true}
- {expect: {affected: {by: snapshot, at_least: 1}}, premise: true}
