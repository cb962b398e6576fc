# For the tests of soak and shrink. About half of these scenarios must fail: a leader whose clock is
# far too slow trusts its lease while it is cut off.
grammar: late clock
scenario:
  cluster: {nodes: 3..4, reads: lease}
  workload: {clients: 3..6, rate: 30..50, keys: 1..3, reads_from: any, request_timeout: 50ms}
motif_count: 2
first: [{wait_for: {leader: stable}}]
between: {sleep: 10ms..200ms}
motifs:
  harmless:
    weight: 2
    steps: [{fault: duplicate, percent: 10..30}, {fault: kill, target: follower, restart_after: 0ms}]
  late_leader:
    steps:
      - {fault: delay, latency: 1ms..3ms}
      - {fault: clock, target: leader, rate: 0.1, duration: 1s}
      - {fault: partition, isolate: leader, duration: 1s}
      - sleep: 1s..1300ms
