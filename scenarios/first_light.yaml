# A tour through squall's faults, under load: the leader is isolated, killed and restarted from
# disk; links lose and delay messages; two nodes crash in the middle of writing. At the end
# everything heals and restarts, all nodes converge, and every acknowledged write must be there
# exactly once.
# Fails with: match_index_is_next_index
version: 1
name: first light
description: An isolated leader, a crash, bad links and a double crash under load lose no acknowledged write.
tags: [smoke, partition, crash, loss, delay]
seed: 1

cluster: {nodes: 5, election_timeout: {min: 150ms, max: 300ms}, heartbeat_interval: 50ms}
workload: {clients: 4, rate: 200, keys: 8, mix: {read: 50, append: 40, cas: 10}}

steps:
  - {name: a leader is elected, wait_for: {leader: stable, as: first, timeout: 5s}}
  - sleep: 1500ms

  - {name: it is isolated, fault: partition, id: cut, isolate: first}
  - {name: a new leader takes over, wait_for: {leader: one, is_not: cut, timeout: 5s}}
  - sleep: 1500ms
  - name: the isolated leader acknowledged nothing
    expect: {acknowledged: {by: cut, since: cut, after: 300ms, at_most: 0}}

  - {name: the old leader crashes, fault: kill, target: cut}
  - heal: cut
  - sleep: 500ms
  - {name: and restarts from disk, restart: cut}
  - wait_for: {leader: stable, timeout: 5s}

  - {name: links lose and delay messages, fault: loss, percent: 15, duration: 3s}
  - {fault: delay, latency: 15ms, jitter: 10ms, distribution: normal, duration: 3s}
  - sleep: 3500ms

  - {name: two nodes die in the middle of writing, fault: kill, id: two, target: minority}
  - {name: the other three continue, wait_for: {leader: one, is_not: two, timeout: 5s}}
  - sleep: 1500ms

  - {name: all faults heal, heal: all}
  - {name: all nodes restart, restart: all}
  - wait_for: {leader: stable, timeout: 5s}

finish: {converge: true, timeout: 10s}
checks: all
time_limit: 60s
