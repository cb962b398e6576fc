# Both followers are dead, so no write can commit. One goes to the leader at once, and one after it
# may have noticed. Then the followers take over without it, and must have what it has acknowledged.
# Fails with: quorum_of_half
version: 1
name: blackbox write without a quorum
description: A leader without followers acknowledges nothing.
tags: [blackbox, crash, experiment]
needs: [time_scale]
cluster: {nodes: 3}
steps:
  - include: parts/n2_leads_n1.yml
  - {fault: kill, target: [n1, n3]}
  - heal: all
  - put: {client: early, key: y, value: a, at: n2, retry: false, may_fail: true, timeout: 1s}
  - sleep: 500ms
  - put: {client: late, key: z, value: b, at: n2, retry: false, may_fail: true, timeout: 1s}
  - {fault: kill, target: n2}
  - restart: [n1, n3]
  - get: {key: y, at: [n1, n3], timeout: 20s}
  - get: {key: z, at: [n1, n3], timeout: 20s}
  - restart: all
