# n3 has only a snapshot, and gets an entry of n1 together with the one that replaces it.
version: 1
name: truncation asserts
cluster: {nodes: 5}
steps:
  - elect: n1
  - put: {key: x, near_snapshot: true}
  - put: {key: x, times: 3}
  - agree: {nodes: 5, times: 20}
  - {fault: hold, id: old, src: n1, dst: n3, messages: [append_entries], entries: some}
  - {fault: partition, links: [[n1, n2], [n1, n4], [n1, n5]]}
  - start: {target: n1, wait: false}
  - {fault: loss, percent: 100, src: n2, dst: n3, messages: [pre_vote, request_vote], may_not_match: true}
  - {fault: hold, id: new, src: n2, dst: n3, messages: [append_entries]}
  - {fault: hold, src: [n4, n5], dst: n3, may_not_match: true}
  - elect: n2
  - heal: old
  - sleep: 1ms
  - heal: new
  - sleep: 200ms
