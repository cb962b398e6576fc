grammar: brutal
description: Many motifs at once, under more load, on a network that never works well.
extends: default

let:
  payload:
    one_of:
      - {weight: 3, value: {rate: {one_of: [30, 200, 600]}}}
      - {rate: 50, value_size: {one_of: [600, 20000]}}

scenario:
  cluster:
    snapshot_chunk_bytes: {one_of: [~, 2048]}
    max_uncommitted_bytes: {one_of: [~, 50000]}

motif_count: 8..14

first:
  - {fault: loss, percent: 2..10}
  - {fault: duplicate, percent: 2..15, latency: 0.1T..5T}
  - {fault: delay, latency: 0.01T..0.06T, distribution: exponential}

between: {sleep: 1ms..1T}

motifs:
  everybody_down_at_once: {weight: 3}
  flapping_links: {weight: 3}
