# The receiver is cut off while the sender takes over. One message is the first that tells it so.
# Fails with: installed_state_not_loaded, in install_snapshot-candidate_same
version: 1
name: first news
description: The receiver follows the sender, whichever of its messages comes first.
tags: [replication, combination]
include: parts/defaults.yml
points: [$message.$receiver]
parts:
  message:
    append_entries:
      variables: {request: [append_entries], reply: [append_entries_reply]}
    install_snapshot:
      tags: [snapshots]
      needs: [snapshot_threshold]
      cluster: {snapshot_threshold: 10, trailing_entries: 0}
      variables: {request: [install_snapshot], reply: [install_snapshot_reply]}
      steps:
        - put: {key: filler, past_snapshot: true, at: sender}
        - {fault: loss, percent: 100, dst: receiver, messages: [append_entries], may_not_match: true}
  receiver:
    follower_newer:
      steps: [include: parts/nobody_leads.yml]
    candidate_same:
      steps: [include: parts/lonely_candidate.yml]
    candidate_newer:
      steps:
        - include: parts/lonely_candidate.yml
        - {fault: loss, id: wasted, percent: 100, src: sender, messages: [request_vote]}
        - {include: parts/campaigns.yml, with: {who: sender}}
        - sleep: 10ms
        - {fault: reset, target: sender, may_not_match: true, if_supported: true}
        - heal: wasted
    leader_newer:
      steps:
        - include: parts/receiver_leads.yml
        - {fault: freeze_timers, target: receiver}
steps:
  - include: parts/start.yml
  - $receiver
  - {fault: loss, percent: 100, dst: receiver, messages: [pre_vote, request_vote, request_vote_reply, append_entries_reply], may_not_match: true}
  - {fault: partition, id: away, isolate: receiver, may_not_match: true}
  - heal: {nodes: sender}
  - {wait_for: {leader: one, is: sender, timeout: 3s}, premise: true}
  - {put: {key: x, value: new, at: sender, timeout: 3s}, premise: true}
  - $message
  - {name: or TCP would deliver what was lost, fault: reset, target: receiver, may_not_match: true, if_supported: true}
  - {fault: hold, id: news, dst: receiver, messages: $request}
  - heal: away
  - {include: parts/is_held.yml, with: {fault: news}}
  - {name: the news arrives, heal: news}
  - sleep: 20ms
  - include: parts/shows_the_effect.yml
