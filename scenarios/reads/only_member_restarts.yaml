# SOFAJRaft issue 1049. A cluster of one needs no answer to lead, so only its slow disk keeps it from
# committing before the first read.
# Fails with: only_member_reads_early
version: 1
name: only member restarts
description: The only member answers no read before it has applied its log.
tags: [reads, crash]
cluster: {nodes: 1}
steps:
  - put: {key: x, value: one}
  - {fault: slow_disk, target: n1, latency: 50ms, may_not_match: true}
  - {fault: kill, target: n1}
  - restart: n1
  - get: {key: x, value: one}
