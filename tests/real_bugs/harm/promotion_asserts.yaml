# The leader crashes when n4 catches up during the removal of n3.
version: 1
name: promotion asserts
cluster: {nodes: 4, voters: [n1, n2, n3]}
steps:
  - elect: n1
  - {fault: hold, id: of_n4, src: n4, messages: [append_entries_reply]}
  - add: {nodes: n4, wait: false}
  - wait_for: {affected: {by: of_n4, at_least: 1}}
  - {fault: hold, src: [n2, n3], messages: [append_entries_reply], duration: 100ms}
  - parallel: [remove: n3, serial: [sleep: 10ms, heal: of_n4]]
  - put: {key: x}
