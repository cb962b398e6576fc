# The link between the sender and the receiver stalls, and the third node takes over.
- {fault: hold, src: sender, dst: receiver, messages: $raft, may_not_match: true}
- {fault: hold, src: receiver, dst: sender, messages: $raft, may_not_match: true}
- name: even a slow clock may send enough heartbeats
  fault: loss
  id: silence
  percent: $silence
  src: [receiver, sender]
  dst: third
  messages: [append_entries]
  may_not_match: true
- heal: {nodes: third}
- {wait_for: {leader: one, is: third, timeout: 3s}, premise: true}
- heal: silence
- {put: {key: x, value: new, at: third, timeout: 3s}, premise: true}
- {wait_for: {caught_up: receiver, timeout: 3s}, premise: true}
