# The sender campaigns, but its request is late. Another node wins that term meanwhile. No entry
# moves, so the sender's log stays up to date.
# Fails with: vote_cleared_by_append_entries, in follower_same
# Fails with: leader_votes_in_its_term, in leader_same
version: 1
name: rival request
description: Neither the leader nor its follower votes a second time.
tags: [election, combination]
include: parts/defaults.yml
cluster: {profile: figure2}
points: [request_vote.$receiver]
parts:
  receiver:
    follower_same:
      steps: [{mark: winner, nodes: third}]
    leader_same:
      steps: [{mark: winner, nodes: receiver}]
steps:
  - include: parts/start.yml
  - include: parts/nobody_leads.yml
  - $receiver
  - {fault: hold, id: late, src: sender, dst: receiver, messages: [request_vote]}
  - {fault: loss, percent: 100, src: sender, dst: third, messages: [request_vote], may_not_match: true}
  - {include: parts/campaigns.yml, with: {who: sender}}
  - {include: parts/is_held.yml, with: {fault: late}}
  - {fault: loss, percent: 100, dst: sender, messages: [pre_vote, request_vote, append_entries], may_not_match: true}
  - {fault: hold, src: third, messages: [append_entries], entries: some, may_not_match: true}
  - heal: {nodes: winner}
  - {wait_for: {leader: one, is: winner, timeout: 3s}, premise: true}
  - sleep: 20ms
  - {name: the request arrives, heal: late}
  - sleep: 20ms
  - include: parts/shows_the_effect.yml
