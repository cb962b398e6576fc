# A request is on its way while another leader takes over, and its receiver perhaps campaigns or
# leads after that.
# Fails with: old_leader_obeyed, in append_entries-follower_older
version: 1
name: late request
description: The receiver keeps its term, its role, its log and its store.
tags: [replication, combination]
include: parts/defaults.yml
points: [$message.$receiver]
parts:
  message:
    request_vote:
      tags: [election]
      steps:
        - include: parts/nobody_leads.yml
        - {fault: hold, id: late, src: sender, dst: receiver, messages: [request_vote]}
        - {fault: loss, percent: 100, src: third, dst: sender, messages: [request_vote_reply], may_not_match: true}
        - {include: parts/campaigns.yml, with: {who: sender}}
        - {include: parts/is_held.yml, with: {fault: late}}
        - sleep: 10ms
    append_entries:
      description: The entry conflicts with those of the next leader.
      steps:
        - include: parts/sender_leads.yml
        - {fault: hold, id: late, src: sender, dst: receiver, messages: [append_entries], entries: some}
        - {fault: hold, src: sender, dst: third, messages: $raft, may_not_match: true}
        - put: {client: lost, key: x, at: sender, wait: false, retry: false, may_fail: true, timeout: 30s}
        - {include: parts/is_held.yml, with: {fault: late}}
        - {fault: freeze_timers, target: sender}
    install_snapshot:
      tags: [snapshots]
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      steps:
        - include: parts/sender_leads.yml
        - {fault: kill, target: receiver}
        - put: {key: filler, past_snapshot: true, at: first}
        - {fault: hold, id: late, src: sender, dst: receiver, messages: [install_snapshot]}
        - restart: receiver
        - {include: parts/is_held.yml, with: {fault: late}}
        - sleep: 5ms
        - {fault: freeze_timers, target: sender}
  receiver:
    follower_older: {}
    candidate_older:
      steps: [include: parts/then_it_campaigns.yml]
    leader_older:
      steps: [include: parts/then_it_leads.yml]
steps:
  - include: parts/start.yml
  - $message
  - include: parts/third_leads.yml
  - $receiver
  - {name: the request arrives, heal: late}
  - sleep: 20ms
  - include: parts/shows_the_effect.yml
