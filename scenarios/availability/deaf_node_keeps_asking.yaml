# n5 hears nothing and asks for pre-votes ten times a second. Then the leader crashes. n2, n3 and n4
# are a connected quorum, and the noise of n5 does not excuse them.
# Fails with: any_request_renews_stickiness
version: 1
name: deaf node keeps asking
description: n2, n3 and n4 elect a leader and serve clients.
tags: [availability, partition, crash]
needs: [pre_vote]
cluster: {nodes: 5, node_settings: {n5: {election_timeout: {min: 75ms, max: 140ms}}}}
steps:
  - elect: n1
  - agree: {nodes: 5}
  - {name: without its ACKs a TCP sender would fall silent too, fault: hold, dst: n5,
     messages: [append_entries, pre_vote, pre_vote_reply, request_vote]}
  - {name: a server may ignore the shorter timeout, fault: clock, target: n5, rate: 3, if_supported: true}
  - {fault: kill, target: n1}
  - {wait_for: {message: {src: n5, dst: n2, messages: [pre_vote]}}, premise: true}
  - put: {key: x, value: a, at: [n2, n3, n4]}
