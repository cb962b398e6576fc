# Every fault of a disk.
version: 1
name: disks
seed: 1
cluster: {nodes: 3}
workload: {clients: 2, rate: 30, keys: 2}
steps:
  - elect: n1
  - {fault: slow_disk, target: n2, calls: sync, latency: 5ms, duration: 200ms}
  - agree: {nodes: 3, times: 5}
  - {fault: disk_error, id: failing, target: n2, calls: sync, nth: 1}
  - wait_for: {down: n2}
  - heal: failing
  - {fault: power_loss, target: n2, loses: all, restart_after: 0ms}
  - agree: {nodes: 3}
  - {fault: disk_full, id: full, target: n3, after_bytes: 0}
  - wait_for: {down: n3}
  - heal: full
  - restart: n3
  - agree: {nodes: 3}
  - {fault: corrupt_file, target: n3, damage: flip_bit, part: body}
  - restart: n3
  - agree: {nodes: 2}
