# TiKV issue 1593. n1 hands its leadership to n2, which wins at once, long before the lease of n1
# would end. n1 hears nothing of the new term. It may refuse the read, or pass it on to n2.
# Fails with: lease_survives_transfer
version: 1
name: lease after a transfer
description: n1 gave up its lease when it sent TimeoutNow, so it does not answer the read with the old value.
tags: [production, reads, transfer]
cluster: {nodes: 3, reads: lease, election_timeout: {min: 500ms, max: 700ms}}
steps:
  - elect: n1
  - put: {key: x, value: old, at: n1}
  - agree: {nodes: 3}
  - {fault: hold, dst: n1, messages: [pre_vote, request_vote, append_entries], may_not_match: true}
  - parallel:
      - transfer: n2
      - name: the replies to the last heartbeats of n1 would tell it the new term
        when: {message: {src: n1, messages: [timeout_now]}}
        premise: true
        fault: hold
        dst: n1
        messages: [append_entries_reply]
        may_not_match: true
  - put: {key: x, value: new, at: n2}
  - get: {client: bob, key: x, at: n1, retry: false, may_fail: true}
