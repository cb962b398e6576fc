# SPDX-License-Identifier: Apache-2.0
# `--kind 'toy.yaml:PLANT=set_lost'` plants a bug. PROMISE selects a weaker promise, and changes
# nothing in the server unless the plant is `liberties`.
name: toy
description: A correct server for all workloads, into which a test can plant one bug
speaks: ip
command:
  - /usr/bin/python3
  - -SB
  - "{here}/server.py"
  - "{name}"
  - "{config}/../../ledger"
  - "{peers:{address}}"
environment: {CONFIG: "{config}"}
ready: {text: the toy is up}
driver: [/usr/bin/python3, -SB, -Xsquall_preload, "{here}/driver.py"]
operations: [read, put, cas]
workloads: [set, transactions, locks, watch, queue]
administration: [trim, purge, delete]
promises: {queues_keep_order: true, redelivers_only_after_timeout: true}
evidence: [leader]
ignores: [all]
time_scale: 1
options:
  BROKER=yes: {operations: [put], workloads: [queue]}
  PEERS=names:
    command: [/usr/bin/python3, -SB, "{here}/server.py", "{name}", "{config}/../../ledger", "{peers:{host}}"]
    promises: {queues_keep_order: true, redelivers_only_after_timeout: true, network: [new_address, swapped_addresses, dns]}
  OPERATED=yes:
    operations: [read, put, cas, delete]
    watches: [any_revision, progress]
    evidence: [leader, terms, replicas]
    actions:
      compact: {request: compact}
      snapshot: {request: snapshot}
      stop: {signal: SIGTERM, stops: true}
  PROMISE=stale_reads: {promises: {stale: [read, read_set]}}
  PROMISE=loses_at_power_loss: {promises: {survives: [failover]}}
  PROMISE=loses_at_failover: {promises: {survives: []}}
  PROMISE=writes_at_least_once: {promises: {writes: at_least_once}}
  PROMISE=serializable: {promises: {isolation: serializable}}
  PROMISE=snapshot_isolation: {promises: {isolation: snapshot_isolation}}
  PROMISE=read_committed: {promises: {isolation: read_committed}}
  PROMISE=events_at_least_once: {promises: {events: at_least_once}}
  PROMISE=events_at_most_once: {promises: {events: at_most_once}}
  PROMISE=weak:
    promises:
      {stale: [read, read_set], survives: [failover], isolation: serializable, events: at_most_once,
       clocks: [jump, rate]}
  PROMISE=weakest:
    promises:
      {stale: [read, read_set], survives: [], writes: at_least_once, isolation: snapshot_isolation,
       events: at_least_once, clocks: [jump, rate]}
