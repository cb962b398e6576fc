# The same as in late_reply.yaml and late_request.yaml, for the messages that the paper does not have.
# Fails with: pre_votes_counted_as_votes, in pre_vote_reply-candidate
version: 1
name: late extension
description: The message starts no second leader, and counts as no vote.
tags: [election, combination]
include: parts/defaults.yml
parts:
  message:
    pre_vote_reply:
      needs: [pre_vote]
      steps:
        - include: parts/nobody_leads.yml
        - {fault: hold, id: late, src: sender, dst: receiver, messages: [pre_vote_reply]}
        - {fault: loss, id: unheard, percent: 100, src: receiver, dst: third, messages: [pre_vote], may_not_match: true}
        - heal: {nodes: receiver}
        - name: the sender's lease is over by its third answer
          wait_for: {affected: {by: late, at_least: 3}, timeout: 3s}
          premise: true
          skip_if_unmet: true
        - {fault: freeze_timers, target: receiver}
        - {fault: reset, target: third, may_not_match: true, if_supported: true}
        - heal: unheard
    timeout_now:
      tags: [transfer]
      steps:
        - include: parts/sender_leads.yml
        - {fault: hold, id: late, src: sender, dst: receiver, messages: [timeout_now]}
        - race:
            - transfer: {to: receiver, timeout: 2s, may_fail: true}
            - {include: parts/is_held.yml, with: {fault: late}}
        - {fault: freeze_timers, target: sender}
  receiver:
    follower: {}
    candidate:
      steps: [include: parts/then_it_campaigns.yml]
    leader:
      steps: [include: parts/then_it_leads.yml]
steps:
  - include: parts/start.yml
  - $message
  - include: parts/third_leads.yml
  - $receiver
  - {name: the message arrives, heal: late}
  - sleep: 20ms
  - include: parts/shows_the_effect.yml
