# SPDX-License-Identifier: Apache-2.0
# `--kind dqlite:WRITES=go` writes through the Go client inside dqlite-demo, which retries statements.
# With `dqlite:READS=plain` a read does not pass through the log, and a deposed leader answers it.
name: dqlite
description: dqlite in its program dqlite-demo, unmodified, with every request in a transaction
speaks: ip
package: go-dqlite
# dqlite-demo has no flag for it.
version_command: [dpkg-query, --show, "--showformat=${Version}", libdqlite0]
inherits: []
warns_about: [WRITES, "LIBDQLITE_*", "LIBRAFT_*", GOMAXPROCS, GOGC, GOMEMLIMIT, GODEBUG, GOTRACEBACK, LD_PRELOAD, LD_LIBRARY_PATH]
bootstrap: [dqlite-demo, "--dir={state}", "--db={address}:9001", "--api={address}:8001"]
command:
  - dqlite-demo
  - --dir={state}
  - --db={address}:9001
  - --api={address}:8001
  - --join={peers:{address}:9001}
ready: {port: 9001}
formed: [/usr/bin/python3, -SB, "{here}/dqlite_driver.py", formed, "{address}", "{nodes}"]
driver: [/usr/bin/python3, -SB, -Xsquall_preload, "{here}/dqlite_driver.py"]
operations: [read, put, cas, append]
workloads: [set, transactions]
promises: {clocks: [jump, rate]}
options:
  READS=plain: {promises: {stale: [read, read_set], clocks: [jump, rate]}}
data_files: ["*/0*-0*", "*/open-*", "*/snapshot-*"]
actions:
  drain: {signal: SIGTERM, stops: true}  # it hands its roles over first
evidence: [leader]
ignores: [election_timeout, heartbeat_interval]
time_scale: 20  # dqlite-demo has no flag for its election timeout of 3 to 6 s
caveats:
  corrupt_file: >-
    dqlite sets a damaged segment aside and starts without its entries. dqlite.h says that this
    auto-recovery may lose data, and dqlite-demo cannot turn it off.
