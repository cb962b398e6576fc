# A log that is full goes on in a new file, as in full_segment.yaml. The node acknowledges some writes
# in that file, and then loses power. The name of the file must be as durable as its content.
# Fails with: log_never_synced
version: 1
name: writes to a new segment
description: Writes survive a power loss soon after the log has moved to a new file.
tags: [disk, persistence]
needs: [snapshot_threshold]
cluster: {nodes: 1, snapshot_threshold: 150}
steps:
  - {name: a server may limit the size of a value, put: {key: large, value_size: 500000, timeout: 1s}, premise: true, skip_if_unmet: true}
  - name: a server shows its disk calls
    if_supported: true
    race:
      - {wait_for: {event: {type: disk_call, text: rename to}, timeout: 60s}, premise: true, skip_if_unmet: true}
      - serial:
          - {put: {client: filler, key: large, value_size: 500000, times: 160}, premise: true, skip_if_unmet: true}
          - {name: it has begun no new file, expect: {down: n1}, premise: true, skip_if_unmet: true}
  - name: squall's own Raft shows its snapshots
    if_supported: true
    repeat: {times: 20, until: {snapshot: {of: n1, log_index: 1}}, steps: [put: {key: large, value_size: 500000, times: 10}]}
  - put: {key: x, times: 3}
  - put: {key: x, value: kept}
  - {fault: power_loss, target: n1, loses: all, restart_after: 0ms}
  - get: {key: x, value: kept}
