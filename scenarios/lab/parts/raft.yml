# The cluster of all lab scenarios. The lab allows ten heartbeats per second, and its tests count on
# the index of each command, so a new leader appends no empty entry. `--set profile=default` adds
# PreVote, CheckQuorum and leader stickiness. The kind lab takes `noop_on_election: false` as the sign
# of a Raft test: its network then has long delays, and its service reads applyCh at once.
variables:
  profile: figure2
  as: found  # the id under which check_one_leader.yml saves the leader
cluster:
  profile: $profile
  election_timeout: {min: 500ms, max: 1000ms}
  heartbeat_interval: 100ms
  noop_on_election: false
  reads: log
  snapshot_threshold: 0
  trailing_entries: 0
time_limit: 120s
finish: {timeout: 20s}  # an RPC to a node that was cut off may block for seven of them
