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
    raft_snapshot_interval = "500ms"
# Snapshots are common, also as a way to catch up: after 100 entries, unless the scenario sets a
# threshold of its own. With 0 or 10000 it has not.
setup:
  - - sh
    - -c
    - >-
      case $0 in 0|10000) n=100;; *) n=$0;; esac;
      printf 'raft_snapshot_threshold = %s\nraft_trailing_logs = %s\n' $n $n > "$1"
    - "{snapshot_threshold}"
    - "{config}/snapshots.hcl"
command: [consul, agent, "-config-file={config}/consul.hcl", "-config-file={config}/snapshots.hcl"]
ready: {text: Consul agent running}
driver: [/usr/bin/python3, -SB, -Xsquall_preload, "{here}/consul_driver.py"]
operations: [read, put, cas, append]
workloads: [set]
promises: {clocks: [jump, rate], leader_resigns: true}
# Consul's own RPCs share the port. A connection for Raft begins with the byte 1.
wire: {protocol: hashicorp, port: 8300, first_byte: 1, log_files: ["raft/raft.db", "raft/wal/*"]}
options:
  WIRE=off: {wire: []}
evidence: [leader, replicas]
settings: [snapshot_threshold]
ignores: [election_timeout, heartbeat_interval, check_quorum, trailing_entries]
time_scale: 7
