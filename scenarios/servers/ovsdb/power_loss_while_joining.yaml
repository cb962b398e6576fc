# SPDX-License-Identifier: Apache-2.0
# A joining server of ovsdb 3.1.0 stores the leader's snapshot, which does not list it, before the
# entry that adds it. The third sync of its folder makes that snapshot durable.
version: 1
name: ovsdb power loss while joining
description: A server that loses its power while it joins never starts again.
tags: [ovsdb, known_bug, disk]
cluster: {kind: ovsdb, nodes: 3}
steps:
  - while_starting:
      - {fault: power_loss, target: n2, after: {call: sync_folder, nth: 3}}
