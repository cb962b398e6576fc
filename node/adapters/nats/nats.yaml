# SPDX-License-Identifier: Apache-2.0
# `--kind nats:READS=leader` and `nats:READS=direct` use the plain reads, which may be stale.
# `nats:SYNC=always` syncs each write before it acknowledges it. Put it before `WIRE=off`.
name: nats
description: a key-value bucket of NATS JetStream, unmodified, with a replica on each node
speaks: ip
package: nats-server
version_command: [nats-server, --version]
inherits: []
warns_about: [READS, GOMAXPROCS, GOGC, GOMEMLIMIT, GODEBUG, GOTRACEBACK, LD_PRELOAD, LD_LIBRARY_PATH]
command:
  - nats-server
  - --name={name}
  - --addr={address}
  - --port=4222
  - --http_port=8222
  - --jetstream
  - --store_dir={state}
  - --cluster_name=squall
  - --cluster=nats://{address}:6222
  - --routes={peers:nats://{address}:6222}
ready: {port: 4222}
driver: [/usr/bin/python3, -SB, -Xsquall_preload, "{here}/nats_driver.py", "{state}"]
operations: [read, put, cas, append]
workloads: [set, watch, queue]
administration: [trim, purge, delete, scale, remove_peer]
environment: {RETENTION: limits, BLOCKS: usual, COMPRESSION: none}
thresholds:
  RETENTION: [workqueue, limits]
  BLOCKS: {values: [small], percent: 70}
  COMPRESSION: {values: [s2], since: "2.10"}
watches: [slow_reads]
# A consumer reads the replica on its own leader, which may not have applied a purge yet.
promises: {survives: [failover], stale: [fetch], events: at_least_once, clocks: [rate], leader_resigns: true,
           queues_keep_order: true, by_default: false}
# Scenarios speak of the first stream's group, which is the bucket's.
wire:
  protocol: nats
  port: 6222
  main_group: "S-*"
  # By default it syncs on a timer.
  departs_from: [acknowledged_when_durable.early_ack, election_safety.vote_not_durable]
options:
  WIRE=off: {wire: []}
  SYNC=always:
    promises: {stale: [fetch], events: at_least_once, clocks: [rate], leader_resigns: true, queues_keep_order: true}
    wire: {protocol: nats, port: 6222, main_group: "S-*", log_files: ["jetstream/*/_js_/*"]}
    # An older server refuses the file, and prints its name.
    files: {sync_always_needs_nats_2.10.conf: "jetstream: {sync_interval: always}\n"}
    command:
      - nats-server
      - --config={config}/sync_always_needs_nats_2.10.conf
      - --name={name}
      - --addr={address}
      - --port=4222
      - --http_port=8222
      - --jetstream
      - --store_dir={state}
      - --cluster_name=squall
      - --cluster=nats://{address}:6222
      - --routes={peers:nats://{address}:6222}
    forbidden:
      - {assertion: "*", explained_by: [disk_error, disk_full, corrupt_file]}
    caveats: {}
data_files: ["jetstream/*/streams/*/msgs/*.blk"]
actions:
  step_down: {request: step_down, target: leader, weight: 2}
  drain: {signal: SIGUSR2, stops: true}  # lame duck mode
# A build with the Antithesis SDK asserts Raft's safety, which needs synced logs, and that no I/O
# fails.
forbidden:
  - {assertion: "*", explained_by: [power_loss, disk_error, disk_full, corrupt_file]}
# No terms: some versions raise a leader's term before it steps down.
evidence: [leader, replicas]
serves: [few_voters]
ignores: [election_timeout, heartbeat_interval]
time_scale: 20  # its election timeout is fixed
caveats:
  power_loss: >-
    NATS acknowledges a write before it syncs it, and syncs every two minutes. That is documented.
    With version 2.10 or later, the kind nats:SYNC=always syncs first.
  disk_full: >-
    When its disk is full, NATS 2.9 turns JetStream off and deletes the node's log of metadata. If a
    majority does so, the streams are gone after a restart.
