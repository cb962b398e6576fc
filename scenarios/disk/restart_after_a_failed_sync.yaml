# A node stops on a failed sync. Its next process finds the data in the page cache, but not on the
# disk. It must write the data again before it relies on it.
# Fails with: recovery_trusts_the_cache
version: 1
name: restart after a failed sync
description: Data that a restarted node recovers survives a later power loss.
tags: [disk]
cluster: {nodes: 3}
steps:
  - agree: {nodes: 3}
  - {fault: disk_error, id: failing, target: follower, calls: sync, nth: 1}
  - agree: {nodes: 2, value_size: 10000}
  - sleep: 500ms
  - {fault: kill, target: failing, may_not_match: true}  # a server may stay up, and refuse writes
  - restart: all
  - agree: {nodes: 3, times: 2}
  - {fault: power_loss, target: failing, restart_after: 0ms}
  - agree: {nodes: 3}
