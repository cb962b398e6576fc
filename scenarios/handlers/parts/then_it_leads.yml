# Its next entry reaches nobody, so only the late message could make it commit.
- {fault: freeze_timers, target: third}
- {fault: kill, target: third}
- restart: third
- heal: {nodes: receiver}
- {wait_for: {leader: one, is: receiver, timeout: 3s}, premise: true}
- {put: {key: y, at: receiver, timeout: 3s}, premise: true}
- {fault: hold, src: receiver, dst: third, messages: [append_entries], entries: some, may_not_match: true}
- put: {client: open, key: y, at: receiver, wait: false, retry: false, may_fail: true, timeout: 30s}
- sleep: 10ms
