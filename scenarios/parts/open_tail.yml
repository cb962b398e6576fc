# The leader is the one to leave. The others have one entry of which it does not know that, and it
# has four that nobody else has. The clients of both are still waiting.
- {mark: gone, nodes: first}
- {name: the leader has its answers, sleep: 10ms}
- {fault: hold, dst: first, messages: [append_entries_reply], entries: some, may_not_match: true}
- put: {client: waits, key: shared, at: first, wait: false, retry: false, may_fail: true, timeout: 30s}
- {wait_for: {entry: {client: waits, in: all}}, premise: true}
- {fault: hold, src: first, messages: [append_entries], may_not_match: true}
- put: {client: open, key: tail, at: first, wait: false, retry: false, may_fail: true, timeout: 30s}
- start: {target: first, count: 3, wait: false}
- sleep: 20ms
