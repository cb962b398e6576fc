# SPDX-License-Identifier: Apache-2.0
# `--kind etcd:READS=serializable` reads from a member's own copy, which etcd allows to be stale.
# `etcd:RENEWALS=plain` trusts a lease's keep-alive, as the client libraries do.
name: etcd
description: etcd, unmodified, with linearizable reads
speaks: ip
package: etcd-server
version_command: [etcd, --version]
inherits: [ETCD_UNSUPPORTED_ARCH]
warns_about: [RENEWALS, "ETCD_*", GOFAIL_FAILPOINTS, GOMAXPROCS, GOGC, GOMEMLIMIT, GODEBUG, GOTRACEBACK, LD_PRELOAD, LD_LIBRARY_PATH]
command:
  - etcd
  - --name={name}
  - --data-dir={state}/etcd
  - --listen-peer-urls=http://{address}:2380
  - --initial-advertise-peer-urls=http://{address}:2380
  - --listen-client-urls=http://{address}:2379
  - --advertise-client-urls=http://{address}:2379
  - --initial-cluster={members:{name}=http://{address}:2380}
  - --initial-cluster-state=new
  - --heartbeat-interval=30
  - --election-timeout={election_timeout_ms}
  - --pre-vote={pre_vote}
  - --snapshot-count={snapshot_threshold}
join:
  - etcd
  - --name={name}
  - --data-dir={state}/etcd
  - --listen-peer-urls=http://{address}:2380
  - --initial-advertise-peer-urls=http://{address}:2380
  - --listen-client-urls=http://{address}:2379
  - --advertise-client-urls=http://{address}:2379
  - --initial-cluster={members:{name}=http://{address}:2380}
  - --initial-cluster-state=existing
  - --heartbeat-interval=30
  - --election-timeout={election_timeout_ms}
  - --pre-vote={pre_vote}
  - --snapshot-count={snapshot_threshold}
left: the member has been permanently removed from the cluster
ready: {port: 2379}
driver: [/usr/bin/python3, -SB, "{here}/etcd_driver.py"]
operations: [read, put, cas, append]
workloads: [set, transactions, locks, watch]
promises: {clocks: [jump, rate]}
options:
  # `stale` leaves out `read`: with registers, this option is there to show a stale read fail.
  READS=serializable: {promises: {stale: [read_set], isolation: serializable, clocks: [jump, rate]}}
# Not snap/db: its pages have no checksums, and etcd does not promise to notice damage there.
data_files: ["etcd/member/wal/*.wal", "etcd/member/snap/*.snap"]
# They decide how far the database lags behind the log when a node ends.
thresholds:
  --backend-batch-limit: [10, 100]
  --backend-batch-interval: [1s, 5s]
evidence: [leader]
serves: [members, transfer]
settings: [election_timeout, pre_vote, snapshot_threshold, voters]
# etcd refuses an election timeout below five heartbeats, and most scenarios have three.
ignores: [heartbeat_interval]
time_scale: 2
