# The voters have restarted, so they know no leader, and must judge its log by their disks.
- heal: all
- {fault: freeze_timers, id: waiting, target: others}
- {fault: kill, target: others}
- restart: all
- wait_for: {message: {dst: gone, messages: [pre_vote_reply, request_vote_reply]}, timeout: 3s}
  premise: true
- sleep: 30ms
- heal: waiting
