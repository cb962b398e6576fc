# The sender campaigns in vain for $terms terms, so that it rejects the request with a newer term.
- {fault: hold, src: receiver, dst: sender, messages: $raft, may_not_match: true}
- {fault: loss, percent: 100, src: sender, messages: [request_vote], may_not_match: true}
- {fault: loss, percent: 100, src: third, dst: sender, messages: $raft, may_not_match: true}
- heal: {nodes: sender}
- repeat:
    times: $terms
    steps:
      - mark: behind
      - {wait_for: {term_changed: behind, timeout: 2s}, premise: true}
- {fault: freeze_timers, target: sender}
- mark: ahead
