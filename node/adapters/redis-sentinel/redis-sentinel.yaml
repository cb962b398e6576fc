# SPDX-License-Identifier: Apache-2.0
# `--kind redis-sentinel:PEERS=names` lets the nodes find each other by name.
name: redis-sentinel
description: Redis with a sentinel beside each database, unmodified; a failover loses writes
speaks: ip
package: [redis-server, redis-tools, python3-redis]
version_command: [redis-server, --version]
inherits: []
warns_about: [MALLOC_CONF, PYTHONPATH, LD_PRELOAD, LD_LIBRARY_PATH]
environment: {REWRITE_FROM: 64mb}
thresholds: {REWRITE_FROM: [1kb, 8kb]}
files:
  # Both programs keep their state in their configuration, so that must be on the node's disk.
  setup.sh: |
    cat > redis.conf <<END
    protected-mode no
    appendonly yes
    auto-aof-rewrite-min-size {REWRITE_FROM}
    save ""
    stream-node-max-entries 8
    repl-diskless-sync-delay 0
    END
    cat > sentinel.conf <<END
    protected-mode no
    sentinel monitor squall {first_address} 6379 $(({nodes} / 2 + 1))
    sentinel down-after-milliseconds squall {election_timeout_ms}
    sentinel failover-timeout squall {election_timeout_max_ms}
    END
    # By itself, a sentinel looks for replicas only every ten seconds.
    for address in $(echo {members:{address}} | tr , ' '); do
      [ $address = {first_address} ] ||
        echo "sentinel known-replica squall $address 6379" >> sentinel.conf
    done
    [ {address} = {first_address} ] || echo "replicaof {first_address} 6379" >> redis.conf
  use_names.sh: |
    sed -i -E 's/10\.77\.[0-9]+\./n/' redis.conf sentinel.conf
    echo "replica-announce-ip $1" >> redis.conf
    sed -i "1i sentinel resolve-hostnames yes\nsentinel announce-hostnames yes\nsentinel announce-ip $1" sentinel.conf
setup:
  - [sh, -e, "{config}/setup.sh"]
options:
  PEERS=names:
    setup:
      - [sh, -e, "{config}/setup.sh"]
      - [sh, -e, "{config}/use_names.sh", "{host}"]
    promises: {stale: [read, read_set], survives: [], queues_keep_order: true, network: [new_address, dns]}
processes:
  redis:
    command: [redis-server, "{state}/redis.conf"]
    ready: {port: 6379}
  sentinel:
    command: [redis-server, "{state}/sentinel.conf", --sentinel]
    ready: {port: 26379}
formed: [/usr/bin/python3, -B, "{here}/redis_driver.py", formed, "{address}", "{nodes}"]
driver: [/usr/bin/python3, -B, -Xsquall_preload, "{here}/redis_driver.py"]
operations: [read, put, cas, append]
workloads: [set, queue]
administration: [trim, purge, delete]
# Replication is asynchronous, the log is synced once a second, and a deposed primary serves on.
promises: {stale: [read, read_set], survives: [], queues_keep_order: true}
data_files: ["appendonlydir/*.aof", "appendonlydir/*.rdb"]
actions:
  rewrite_log: {command: [redis-cli, BGREWRITEAOF]}
  snapshot: {command: [redis-cli, BGSAVE]}
  stop: {signal: SIGTERM, stops: true}
evidence: [leader]
settings: [election_timeout]
ignores: [heartbeat_interval]
time_scale: 15  # sentinels tell each other of a new primary every two seconds
