# Rule 5 of MIT 6.824's advice on locking: check all assumptions again when a reply arrives. The
# vote of n3 for n1 is late, so n1 starts the next term. n2 wins that term. Then the old vote reaches
# n1, which is a candidate again.
# Fails with: stale_votes_counted
version: 1
name: votes of an old term
description: n1 does not count a vote of the term before.
tags: [guide, election]
points: [election.late_vote]
cluster: {nodes: 3, profile: figure2}
steps:
  - elect: n3
  - {agree: {nodes: 3}, if_supported: true}
  - {fault: freeze_timers, target: n3}
  - {fault: freeze_timers, id: waiting, target: n2}
  - {fault: kill, target: all}
  - {fault: hold, id: late, src: n3, dst: n1, messages: [request_vote_reply]}
  - {fault: loss, percent: 100, src: n1, dst: n2, messages: [request_vote]}
  - {fault: hold, id: entries, src: n1, messages: [append_entries], may_not_match: true}
  - restart: all
  - {wait_for: {affected: {by: late, at_least: 1}}, premise: true}
  - {fault: hold, src: n1, dst: n3, messages: [request_vote], may_not_match: true}
  - mark: voted
  - {when: {term_changed: voted}, fault: freeze_timers, id: quiet, target: n1, premise: true}
  - {fault: hold, src: n2, dst: n1, messages: [pre_vote, request_vote, append_entries]}
  - heal: waiting
  - parallel:
      - {put: {key: x, value: a, at: n2, timeout: 1200ms, may_fail: true}, if_supported: true}
      - wait_for: {role: leader, of: n2, timeout: 1200ms, may_fail: true}
  - {name: the old vote arrives, heal: late}
  - sleep: 100ms
  - {fault: kill, target: [n2, n3]}
  - {name: n3 no longer knows who leads, restart: n3}
  - heal: entries
  - heal: quiet
  - {name: a second leader would answer without x, get: {key: x, at: n1, retry: false, may_fail: true, timeout: 500ms}, if_supported: true}
