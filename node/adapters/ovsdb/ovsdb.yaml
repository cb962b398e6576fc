# SPDX-License-Identifier: Apache-2.0
# `--kind ovsdb:READS=local` reads from a server's own copy, which ovsdb(7) allows to be stale.
# With `ovsdb:WRITES=plain`, nothing keeps a server from executing a write twice, nor an add with
# `ovsdb:ADDS=plain`.
name: ovsdb
description: the clustered database of Open vSwitch and OVN, unmodified
speaks: ip
package: openvswitch-common
version_command: [ovsdb-server, --version]
inherits: []
warns_about: [WRITES, "OVS_*", LD_PRELOAD, LD_LIBRARY_PATH]
files:
  schema.json: |
    {
      "name": "squall",
      "version": "1.0.0",
      "tables": {
        "Pair": {
          "columns": {"key": {"type": "string"}, "value": {"type": "string"}},
          "indexes": [["key"]]
        },
        "Element": {
          "columns": {"key": {"type": "string"}, "value": {"type": "string"}}
        },
        "Fence": {
          "columns": {"key": {"type": "string"}},
          "indexes": [["key"]]
        }
      }
    }
setup_of_first:
  - [ovsdb-tool, "--election-timer={election_timeout_ms}", create-cluster, "{state}/squall.db",
     "{config}/schema.json", "tcp:{address}:6644"]
setup:
  - [ovsdb-tool, join-cluster, "{state}/squall.db", squall, "tcp:{address}:6644",
     "tcp:{first_address}:6644"]
setup_to_join:
  - [sh, -c, 'exec ovsdb-tool join-cluster squall.db squall "$0" $(echo "$1" | tr , " ")',
     "tcp:{address}:6644", "{peers:tcp:{address}:6644}"]
left: server has left the cluster and cannot be added back
stop_removed: true
command:
  - ovsdb-server
  - --remote=ptcp:6641:{address}
  - --unixctl={config}/control
  - --verbose=syslog:off
  - "{state}/squall.db"
ready: {port: 6641}
driver: [/usr/bin/python3, -SB, -Xsquall_preload, "{here}/ovsdb_driver.py", "{config}"]
operations: [read, put, cas, append]
# No locks: ovsdb's have no time limit and no token. No watch: a monitor may merge changes.
workloads: [set, transactions]
promises: {clocks: [jump, rate], leader_resigns: true}
wire: {protocol: ovsdb, port: 6644}
options:
  WIRE=off: {wire: []}
  # `stale` leaves out `read`: ovsdb(7) promises that a leader's reads are fresh, and they are not.
  READS=local: {promises: {stale: [read_set], isolation: serializable, clocks: [jump, rate], leader_resigns: true}}
  ADDS=plain: {promises: {writes: at_least_once, clocks: [jump, rate], leader_resigns: true}}
data_files: [squall.db]
# By itself the server takes no snapshot in its first ten minutes. The driver can ask for them.
environment: {COMPACT_SECONDS: 0, COMPACT_ENTRIES: "{snapshot_threshold}"}
thresholds: {COMPACT_SECONDS: [2, 7]}
actions:
  snapshot: {request: snapshot, weight: 3}
  stop: {signal: SIGTERM, stops: true}
final_check: [ovsdb-tool, check-cluster, "{states}/squall.db"]
evidence: [leader, terms, replicas]
serves: [members]
settings: [election_timeout, snapshot_threshold]
ignores: [heartbeat_interval, check_quorum, trailing_entries]
time_scale: 4  # the server adds up to a second to each election timeout
caveats:
  corrupt_file: >-
    A server rolls its file back to the last good record, as ovsdb(7) says. It then votes without
    the entries that it has lost.
