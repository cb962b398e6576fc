# A reply is on its way while its receiver loses its role, follows another leader, and perhaps
# campaigns or leads again. That takes it one or two terms further.
# If the sender has run ahead, a leader that ignores candidates must learn of the third node's term
# from a rejected heartbeat, or that node would pass the sender.
# Fails with: stale_votes_counted, in request_vote_reply-candidate_older
version: 1
name: late reply
description: The receiver counts the reply in no other term or role, and adopts a newer term.
tags: [replication, combination]
include: parts/defaults.yml
points: [$message.$receiver]
parts:
  message:
    request_vote_reply:
      tags: [election]
      variables: {reply: [request_vote_reply]}
      steps:
        - include: parts/nobody_leads.yml
        - {fault: hold, id: asked, src: receiver, dst: sender, messages: [request_vote]}
        - {fault: loss, id: unheard, percent: 100, src: receiver, dst: third, messages: [request_vote], may_not_match: true}
        - {include: parts/campaigns.yml, with: {who: receiver}}
        - {include: parts/is_held.yml, with: {fault: asked}}
        - sleep: 10ms
        - {name: or TCP would deliver what was lost, fault: reset, target: third, may_not_match: true, if_supported: true}
        - heal: unheard
    append_entries_reply:
      variables: {reply: [append_entries_reply]}
      steps:
        - include: parts/receiver_leads.yml
        - {fault: hold, id: asked, src: receiver, dst: sender, messages: [append_entries]}
        - put: {key: y, times: 3, at: receiver}
        - {include: parts/is_held.yml, with: {fault: asked}}
        - {fault: freeze_timers, target: receiver}
    install_snapshot_reply:
      tags: [snapshots]
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      variables: {reply: [install_snapshot_reply]}
      steps:
        - include: parts/receiver_leads.yml
        - {include: parts/misses_a_snapshot.yml, with: {who: sender, fault: asked}}
        # The timeout of its call must not run while the sender starts.
        - parallel:
            - restart: sender
            - serial:
                - {include: parts/is_held.yml, with: {fault: asked}}
                - {fault: freeze_timers, target: receiver}
  receiver:
    follower_older:
      steps:
        - include: parts/hold_the_reply.yml
        - include: parts/third_leads.yml
    candidate_older:
      steps:
        - include: parts/hold_the_reply.yml
        - include: parts/third_leads.yml
        - include: parts/then_it_campaigns.yml
    leader_older:
      steps:
        - include: parts/hold_the_reply.yml
        - include: parts/third_leads.yml
        - include: parts/then_it_leads.yml
    follower_same:
      needs: [no_pre_vote]
      cluster: {profile: figure2}
      variables: {silence: 0}
      steps:
        - {include: parts/sender_runs_ahead.yml, with: {terms: 1}}
        - include: parts/hold_the_reply.yml
        - include: parts/third_leads.yml
        - {expect: {term_unchanged: ahead}, premise: true, skip_if_unmet: true}
    candidate_same:
      needs: [no_pre_vote]
      cluster: {profile: figure2}
      variables: {silence: 0}
      steps:
        - {include: parts/sender_runs_ahead.yml, with: {terms: 2}}
        - include: parts/hold_the_reply.yml
        - include: parts/third_leads.yml
        - include: parts/then_it_campaigns.yml
        - {expect: {term_unchanged: ahead}, premise: true, skip_if_unmet: true}
    follower_newer:
      needs: [no_pre_vote]
      cluster: {profile: figure2}
      variables: {silence: 0}
      steps:
        - {include: parts/sender_runs_ahead.yml, with: {terms: 5}}
        - include: parts/hold_the_reply.yml
        - include: parts/third_leads.yml
        - {expect: {term_unchanged: ahead}, premise: true, skip_if_unmet: true}
    candidate_newer:
      needs: [no_pre_vote]
      cluster: {profile: figure2}
      variables: {silence: 0}
      steps:
        - {include: parts/sender_runs_ahead.yml, with: {terms: 5}}
        - include: parts/hold_the_reply.yml
        - include: parts/third_leads.yml
        - include: parts/then_it_campaigns.yml
        - {expect: {term_unchanged: ahead}, premise: true, skip_if_unmet: true}
    leader_newer:
      needs: [no_pre_vote]
      cluster: {profile: figure2}
      variables: {silence: 0}
      steps:
        - {include: parts/sender_runs_ahead.yml, with: {terms: 5}}
        - include: parts/hold_the_reply.yml
        - include: parts/third_leads.yml
        - include: parts/then_it_leads.yml
        - {expect: {term_unchanged: ahead}, premise: true, skip_if_unmet: true}
steps:
  - include: parts/start.yml
  - $message
  - $receiver
  - {name: the reply arrives, heal: late}
  - sleep: 20ms
  - include: parts/shows_the_effect.yml
