# n5 hears nothing, and asks for pre-votes so often that no other node times out.
version: 1
name: pre vote resets timer
cluster: {nodes: 5}
steps:
  - elect: n1
  - agree: {nodes: 5}
  - {fault: hold, dst: n5, messages: [append_entries, pre_vote, pre_vote_reply, request_vote]}
  - {fault: clock, target: n5, rate: 3}
  - {fault: kill, target: n1}
  - put: {key: x, at: [n2, n3, n4]}
