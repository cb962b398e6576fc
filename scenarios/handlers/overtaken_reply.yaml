# A reply is on its way while its leader commits and compacts far beyond it, in the same term.
# Fails with: installed_state_not_loaded, in install_snapshot_reply
version: 1
name: overtaken reply
description: The leader takes the reply for what it has acknowledged then, and the sender catches up.
tags: [snapshots, combination]
needs: [snapshot_threshold]
include: parts/defaults.yml
cluster: {snapshot_threshold: 10, trailing_entries: 0}
points: [$message.leader_same]
parts:
  message:
    append_entries_reply:
      variables: {reply: [append_entries_reply]}
      steps:
        - {fault: hold, id: asked, src: receiver, dst: sender, messages: [append_entries]}
        - put: {key: y, at: receiver}
    install_snapshot_reply:
      variables: {reply: [install_snapshot_reply]}
      steps:
        - {include: parts/misses_a_snapshot.yml, with: {who: sender, fault: asked}}
        - restart: sender
steps:
  - include: parts/start.yml
  - include: parts/receiver_leads.yml
  - $message
  - {include: parts/is_held.yml, with: {fault: asked}}
  - include: parts/hold_the_reply.yml
  - {fault: hold, src: receiver, dst: sender, messages: $raft, may_not_match: true}
  - put: {key: x, value: new, at: receiver}
  - put: {key: filler, past_snapshot: true, at: receiver}
  - {name: the reply arrives, heal: late}
  - sleep: 20ms
  - heal: all
  - agree: {nodes: 3}
  - {elect: {node: sender}, premise: true}
  - get: {key: x}
