# The leader is the one to leave. It has four entries that nobody else has.
- {mark: gone, nodes: first}
- {fault: hold, id: tail, src: first, messages: [append_entries]}
- put: {client: open, key: tail, at: first, wait: false, retry: false, may_fail: true, timeout: 30s}
- start: {target: first, count: 3, wait: false}
- {wait_for: {affected: {by: tail, at_least: 1}}, premise: true}
- sleep: 20ms
