# SPDX-License-Identifier: Apache-2.0
# Name the program after a colon: --kind tests/servers/raft_server/raft_server.yaml:build/bin/raft_server
name: raft_server
description: squall's own Raft behind TCP sockets and real files, as an unmodified server
speaks: ip
inherits: []
files:
  founders.json: |
    {"voters": [{members:"{name}"}]}
  settings.json: |
    {
      "election_timeout_min_us": {election_timeout_ms}000,
      "election_timeout_max_us": {election_timeout_max_ms}000,
      "heartbeat_interval_us": {heartbeat_interval_ms}000,
      "pre_vote": {pre_vote},
      "snapshot_threshold": {snapshot_threshold},
      "reads": "{READS}",
      "trailing_entries": {TRAILING_ENTRIES},
      "snapshot_chunk_bytes": {CHUNK_BYTES},
      "max_append_entries": {APPEND_ENTRIES},
      "max_append_bytes": {APPEND_BYTES},
      "max_in_flight": {IN_FLIGHT},
      "max_in_flight_bytes": {IN_FLIGHT_BYTES},
      "max_sessions": {SESSIONS}
    }
  all.json: '{"pre_vote": true}'
  none.json: '{"pre_vote": false, "check_quorum": false}'
# The log does not name the first voters, so the founders leave that list for those who join.
# They do so at the same time, which makes `cp` fail.
setup: [[sh, -c, 'cat "$0" > "$1"', "{config}/founders.json", "{config}/../../founders.json"]]
command: [raft_server, found, "{name}", "{address}", "{state}", "{config}/founders.json", "{config}/settings.json"]
# With this key a node starts once its addition is accepted. A joint quorum may need it for the commit.
setup_to_join: [[test, -s, "{config}/../../founders.json"]]
join: [raft_server, join, "{name}", "{address}", "{state}", "{config}/../../founders.json", "{config}/settings.json"]
stop_removed: true
ready: {port: 7001}
driver: [/usr/bin/python3, -SB, -Xsquall_preload, "{here}/driver.py"]
operations: [read, put, cas, append]
workloads: [set]
promises: {clocks: [jump, rate], disk_model: posix, leader_resigns: true}
wire: {decoder: [/usr/bin/python3, -SB, "{here}/decoder.py"], port: 7000, log_files: [wal]}
options:
  WIRE=off: {wire: []}
  # With and without PreVote and CheckQuorum, whatever the scenario says.
  EXTENSIONS=all:
    command: [raft_server, found, "{name}", "{address}", "{state}", "{config}/founders.json", "{config}/settings.json", "{config}/all.json"]
    join: [raft_server, join, "{name}", "{address}", "{state}", "{config}/../../founders.json", "{config}/settings.json", "{config}/all.json"]
    settings: [election_timeout, heartbeat_interval, snapshot_threshold, voters]
    fixed: {pre_vote: true}
  EXTENSIONS=none:
    command: [raft_server, found, "{name}", "{address}", "{state}", "{config}/founders.json", "{config}/settings.json", "{config}/none.json"]
    join: [raft_server, join, "{name}", "{address}", "{state}", "{config}/../../founders.json", "{config}/settings.json", "{config}/none.json"]
    settings: [election_timeout, heartbeat_interval, snapshot_threshold, voters]
    promises: {clocks: [jump, rate], disk_model: posix}
  # A lease relies on the rate of the clocks. With WIRE=off, name this option first.
  READS=lease:
    promises: {clocks: [jump], disk_model: posix, leader_resigns: true}
    wire: {decoder: [/usr/bin/python3, -SB, "{here}/decoder.py"], port: 7000, log_files: [wal], leases: true}
data_files: [wal, snapshot]
# With so few trailing entries, a follower that misses a snapshot usually has to install it.
environment:
  READS: read_index
  TRAILING_ENTRIES: 5
  CHUNK_BYTES: 65536
  APPEND_ENTRIES: 256
  APPEND_BYTES: 1048576
  IN_FLIGHT: 16
  IN_FLIGHT_BYTES: 4194304
  SESSIONS: 64
thresholds:
  READS: [log, read_index]
  TRAILING_ENTRIES: [0, 1, 100]
  CHUNK_BYTES: [128, 512]
  APPEND_ENTRIES: [1, 4]
  APPEND_BYTES: [64, 1024]
  IN_FLIGHT: [1, 3]
  IN_FLIGHT_BYTES: [512, 8192]
  SESSIONS: [8]
evidence: [leader, terms, replicas]
serves: [members, learners, transfer]
settings: [election_timeout, heartbeat_interval, pre_vote, snapshot_threshold, voters]
ignores: [check_quorum, trailing_entries, snapshot_chunk_bytes]
