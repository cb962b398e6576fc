# The grammar that `squall soak` uses for an unmodified server. --kind replaces etcd.
grammar: servers
description: The black-box faults, broken connections, and a disk that fails.
extends: blackbox

# Only one node's disk fails, because a server may never start from it again.
let: {frail: {one_of: [n1, n2, n3]}}

scenario:
  cluster: {kind: etcd}

motifs:
  broken_connections:
    weight: 2
    steps:
      - repeat: {times: 1..4, steps: [{fault: reset, target: $victim}, {sleep: 0.2T..1T}]}

  failing_disk:
    weight: 2
    steps:
      - one_of:
          - {fault: disk_error, target: $frail, calls: {one_of: [sync, write]}, nth: 1..5, duration: 1T}
          - {fault: disk_full, target: $frail, after_bytes: 0..5000, duration: 1T}
      - sleep: 1.5T
      - restart: all
      - sleep: 1T
