# The unreliable network of the 6.5840 labs, and their long reordering on top: a tenth of all
# requests and of all replies is lost, and most replies are late by up to two seconds.
# Fails with: match_index_from_own_log
version: 1
name: unreliable lab
description: No commit on the network of TestFigure8Unreliable3C is lost.
tags: [network, lab]
points: [check.beyond_log]
cluster: {nodes: 5, profile: figure2, election_timeout: {min: 300ms, max: 600ms}, heartbeat_interval: 100ms}
workload: {clients: 2, rate: 20}
steps:
  - {fault: unreliable, id: lossy}
  - {agree: {nodes: 3, times: 5, timeout: 30s}, premise: true}
  - {name: a follower misses an entry, wait_for: {event: {type: append_rejected}, timeout: 20s}, premise: true}
  - {fault: long_reordering, id: late}
  - {agree: {nodes: 3, times: 5, timeout: 30s}, premise: true}
  - {wait_for: {affected: {by: lossy, at_least: 20}, timeout: 20s}, premise: true}
  - {wait_for: {affected: {by: late, at_least: 10}, timeout: 20s}, premise: true}
