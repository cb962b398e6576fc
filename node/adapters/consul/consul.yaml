# SPDX-License-Identifier: Apache-2.0
# Debian has no package of Consul. Put `consul` into PATH, or write `--kind consul:PATH_OF_BINARY`.
name: consul
description: the key-value store of Consul, unmodified, with consistent reads
speaks: ip
version_command: [consul, version]
inherits: []
warns_about: ["CONSUL_*", GOMAXPROCS, GOGC, GODEBUG, GOTRACEBACK]
files:
  consul.hcl: |
    server = true
    node_name = "{name}"
    data_dir = "{state}"
    bind_addr = "{address}"
    client_addr = "{address}"
    bootstrap_expect = {nodes}
    retry_join = [{peers:"{address}"}]
    retry_interval = "200ms"
    disable_update_check = true
    disable_coordinates = true
    ports { dns = -1, serf_wan = -1 }
    # The timing that Consul recommends for production.
    performance { raft_multiplier = 1 }
    # Otherwise the leader removes a voter that a fault has stopped.
    autopilot { cleanup_dead_servers = false }
    # These make snapshots common, also as a way to catch up.
    raft_snapshot_interval = "2s"
    raft_snapshot_threshold = 100
    raft_trailing_logs = 100
command: [consul, agent, "-config-file={config}/consul.hcl"]
ready: {text: Consul agent running}
driver: [/usr/bin/python3, -SB, "{here}/consul_driver.py"]
operations: [read, put, cas, append]
workloads: [set]
promises: {clocks: [jump, rate], leader_resigns: true}
# Consul's own RPCs share the port. A connection for Raft begins with the byte 1.
wire: {protocol: hashicorp, port: 8300, first_byte: 1, log_files: ["raft/raft.db", "raft/wal/*"]}
options:
  WIRE=off: {wire: []}
evidence: [leader, replicas]
ignores: [election_timeout, heartbeat_interval, check_quorum, trailing_entries]
time_scale: 7
