# A member loses its disk and returns under the same id. If it simply restarts, it has forgotten its
# votes and entries, and no profile is safe (openraft's FAQ). The cure is to remove the member
# first, and to add it again as a learner.
# Fails with: removed_member_remembered
version: 1
name: wiped member
description: n3 copies the whole log before it votes again, and the write survives the next crash.
tags: [production, membership, crash]
needs: [reads]
cluster: {nodes: 3}
steps:
  - elect: n1
  - put: {key: x, value: a, at: n1}
  - agree: {nodes: 3}
  - {fault: kill, target: n3}
  - remove: n3
  - {fault: wipe, target: n3}
  - sleep: 200ms
  - restart: n3
  - add: {nodes: n3, as: learner}
  - get: {key: x, value: a, at: n3}
  - promote: n3
  - {fault: kill, target: n1}
  - get: {key: x, value: a, at: [n2, n3]}
