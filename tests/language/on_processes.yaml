# The words that need more from a node than its role, on real processes: votes, values and sizes
# pass the control socket, timers freeze, and a restart brings new settings.
version: 1
name: words on processes
cluster: {profile: figure2}
workload: {type: bank, rate: 50}
thresholds: {throughput: ["count > 0"]}
steps:
  - elect: {node: n2, keep: true}
  - wait_for: {vote: {by: n2, for: n2}}
  - put: {key: x, value: a, at: n2, times: 5}
  - wait_for: {value: {key: x, is: a}}
  - expect: {log_entries: {at_least: 5}}
  - expect: {last_term: {at_least: 1}}
  - set: {target: n1, snapshot_threshold: 5}
  - {fault: kill, target: n1}
  - restart: n1
  - wait_for: {snapshot_bytes: {of: n1, at_least: 1}}
  - expect: {snapshot_bytes: {of: n3, at_most: 0}}
  - disconnect: n2
  - sleep: 1s
  - expect: {role: follower, of: [n1, n3]}
