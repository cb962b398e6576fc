# n3 is away, so a write needs both n1 and n2. Their power fails as soon as the client has its reply,
# and only one of them returns: first the follower, then the leader. Its syncs are slow, so that a
# late one hides no mistake. The verdict rests on no message and no fsync.
# Fails with: log_never_synced
version: 1
name: blackbox power loss at the reply
description: An acknowledged write is on the disk of each node that made its quorum.
tags: [blackbox, crash, disk, experiment]
needs: [time_scale]
cluster: {nodes: 3}
steps:
  - for_each: [n1, n2]
    as: witness
    steps:
      - include: parts/n2_leads_n1.yml
      - {fault: slow_disk, target: witness, calls: sync, latency: 20ms, may_not_match: true}
      - put: {key: x, value: new, at: n2, timeout: 20s}
      - {fault: power_loss, target: [n1, n2], loses: all}
      - heal: all
      - restart: witness
      - get: {key: x, at: [witness, n3], timeout: 20s}
      - restart: all
