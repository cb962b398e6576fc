# SPDX-License-Identifier: Apache-2.0
# A follower fails to write an entry, but later writes records that refer to it. It refuses that
# file at its next start. Users of Kube-OVN saw this after a full disk (kubeovn/kube-ovn#1968).
version: 1
name: ovsdb full disk
description: A follower whose disk was full for a moment never starts again.
tags: [ovsdb, known_bug, disk]
cluster: {kind: ovsdb, nodes: 3}
workload: {rate: 100}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: disk_full, target: first+1, duration: 200ms}
  - sleep: 600ms
  - {fault: kill, target: first+1, restart_after: 0ms}
