grammar: gentle
description: One fault at a time, with a rest after each. A good start for a new implementation.
most_down: minority

let: {T: 300ms}

scenario:
  cluster: {nodes: {one_of: [3, 5]}}
  workload: {clients: 2..6, rate: 20..100, keys: 2..8}
  finish: {timeout: 30s}

rules:
  victim: {one_of: [leader, follower, minority]}

motif_count: 2..4
first: [{wait_for: {leader: stable, timeout: 34T}}]
between: [{sleep: 2T..5T}, {heal: all}, {restart: all}, {sleep: 2T..3T}]
last: [{sleep: 12T}]

motifs:
  crash: {weight: 3, steps: [{fault: kill, target: $victim}]}
  isolation: {weight: 3, steps: [{fault: partition, isolate: $victim}]}
  pause: {steps: [{fault: pause, target: $victim}]}
  lossy_network: {steps: [{fault: loss, percent: 5..20}]}
  slow_network: {steps: [{fault: delay, latency: 10ms..40ms, jitter: 0ms..10ms}]}
