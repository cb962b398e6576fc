# SPDX-License-Identifier: Apache-2.0
# `--kind etcd:READS=serializable` reads from a member's own copy, which etcd allows to be stale.
# `etcd:RENEWALS=plain` trusts a lease's keep-alive, as the client libraries do.
# `etcd:TLS=peers WIRE=off` encrypts and authenticates the links between members; it needs openssl.
# `etcd:PEERS=names` lets the members find each other by name, so that they survive a new address.
name: etcd
description: etcd, unmodified, with linearizable reads
speaks: ip
package: [etcd-server, etcd-client]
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
driver: [/usr/bin/python3, -SB, -Xsquall_preload, "{here}/etcd_driver.py"]
operations: [read, put, cas, append, delete]
watches: [any_revision, progress, slow_reads]
workloads: [set, transactions, locks, watch]
promises: {clocks: [jump, rate], leader_resigns: true}
wire: {protocol: etcd, port: 2380, log_files: ["*.wal"]}
options:
  WIRE=off: {wire: []}
  # `stale` leaves out `read`: with registers, this option is there to show a stale read fail.
  READS=serializable: {promises: {stale: [read_set], isolation: serializable, clocks: [jump, rate], leader_resigns: true}}
  PEERS=names:
    command:
      - etcd
      - --name={name}
      - --data-dir={state}/etcd
      - --listen-peer-urls=http://{address}:2380
      - --initial-advertise-peer-urls=http://{host}:2380
      - --listen-client-urls=http://{address}:2379
      - --advertise-client-urls=http://{host}:2379
      - --initial-cluster={members:{name}=http://{host}:2380}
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
      - --initial-advertise-peer-urls=http://{host}:2380
      - --listen-client-urls=http://{address}:2379
      - --advertise-client-urls=http://{host}:2379
      - --initial-cluster={members:{name}=http://{host}:2380}
      - --initial-cluster-state=existing
      - --heartbeat-interval=30
      - --election-timeout={election_timeout_ms}
      - --pre-vote={pre_vote}
      - --snapshot-count={snapshot_threshold}
    promises: {clocks: [jump, rate], leader_resigns: true, network: [new_address, swapped_addresses, dns]}
    recoveries: {force_new_cluster: {flags: [--force-new-cluster]}}
  TLS=peers:
    # The first member makes the certificate that all share.
    setup:
      - [openssl, version]  # so that squall knows that the script below needs it
      - - flock
        - "{config}/../../peers.lock"
        - sh
        - -c
        - >-
          cd "$0" && test -e peers.crt || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256
          -nodes -subj /CN=peers -addext "subjectAltName=$1" -keyout peers.key -out peers.crt
        - "{config}/../.."
        - "{members:IP:{address}}"
    command:
      - etcd
      - --name={name}
      - --data-dir={state}/etcd
      - --listen-peer-urls=https://{address}:2380
      - --initial-advertise-peer-urls=https://{address}:2380
      - --listen-client-urls=http://{address}:2379
      - --advertise-client-urls=http://{address}:2379
      - --initial-cluster={members:{name}=https://{address}:2380}
      - --heartbeat-interval=30
      - --election-timeout={election_timeout_ms}
      - --pre-vote={pre_vote}
      - --snapshot-count={snapshot_threshold}
      - --peer-cert-file={config}/../../peers.crt
      - --peer-key-file={config}/../../peers.key
      - --peer-trusted-ca-file={config}/../../peers.crt
      - --peer-client-cert-auth
    serves: [transfer]
    recoveries: {}
# Not snap/db: its pages have no checksums, and etcd does not promise to notice damage there.
data_files: ["etcd/member/wal/*.wal", "etcd/member/snap/*.snap"]
# Client options under which all promises hold. With RANGES=past, a write is a transaction that also
# counts the keys at an earlier revision. An option that can hide other bugs is drawn less often.
environment: {REQUESTS: require_leader, WATCHES: any, EVENTS: plain, RANGES: present}
thresholds:
  REQUESTS: [any]
  WATCHES: [require_leader, any]
  EVENTS: [prev_kv]
  RANGES: [past, present]
  # They decide how far the database lags behind the log when a node ends.
  --backend-batch-limit: [10, 100]
  --backend-batch-interval: [1s, 5s]
  # By default a follower gets a snapshot only if it lacks 5,000 entries.
  --experimental-snapshot-catchup-entries: {values: [1, 5, 20], percent: 90, since: 3.5.14, before: 3.6}
  --snapshot-catchup-entries: {values: [1, 5, 20], percent: 90, since: 3.6}
  --experimental-compaction-batch-limit: {values: [1, 10], since: 3.4, before: 3.6}
  --compaction-batch-limit: {values: [1, 10], since: 3.6}
actions:
  compact: {request: compact, weight: 5}
  defragment: {request: defragment, weight: 2}
  snapshot: {request: snapshot}
  step_down: {request: step_down, target: leader}
  drain: {signal: SIGTERM, stops: true}
  backup:
    command: [etcdctl, "--endpoints=http://{address}:2379", snapshot, save, "{shared}/etcd.backup"]
    weight: 0
recoveries:
  restore:
    setup:
      - [rm, -rf, "{state}/etcd"]
      - [sh, -c, 'exec "$(command -v etcdutl || echo etcdctl)" "$@"', sh, snapshot, restore,
         "{shared}/etcd.backup", "--name={name}", "--data-dir={state}/etcd",
         "--initial-advertise-peer-urls=http://{address}:2380",
         "--initial-cluster={members:{name}=http://{address}:2380}"]
  force_new_cluster: {flags: [--force-new-cluster]}
evidence: [leader, terms, replicas]
serves: [members, learners, transfer]
settings: [election_timeout, pre_vote, snapshot_threshold, voters]
fixed: {election_tick: 30ms}  # its heartbeat interval
# etcd refuses an election timeout below five heartbeats, and most scenarios have three.
ignores: [heartbeat_interval, check_quorum, trailing_entries]
time_scale: 2
