# SPDX-License-Identifier: Apache-2.0
# `--kind zookeeper:READS=linearizable` writes before each read, and then promises fresh reads.
name: zookeeper
description: ZooKeeper, unmodified, with reads after `sync`
speaks: ip
package: [default-jre-headless, libzookeeper-java, python3-kazoo]
version_command: [java, -cp, /usr/share/java/zookeeper.jar, org.apache.zookeeper.version.VersionInfoMain]
inherits: []
warns_about: [JAVA_TOOL_OPTIONS, JDK_JAVA_OPTIONS, _JAVA_OPTIONS, PYTHONPATH, LD_PRELOAD, LD_LIBRARY_PATH]
environment: {SNAP_COUNT: 500}
thresholds: {SNAP_COUNT: [20, 100]}
files:
  # A follower gives up its leader after 800 ms. The small files and the frequent snapshots suit a
  # run of seconds. The bounds of a session's timeout allow any lease.
  zoo.cfg: |
    tickTime=200
    syncLimit=4
    initLimit=15
    dataDir={state}
    clientPort=2181
    maxClientCnxns=0
    minSessionTimeout=1
    maxSessionTimeout=3600000
    standaloneEnabled=false
    reconfigEnabled=true
    skipACL=yes
    admin.enableServer=false
    preAllocSize=64
    snapCount={SNAP_COUNT}
    metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider
    {member_lines:server.{number}={address}:2888:3888}
  # The first group makes a short-lived JVM cheap. The second caps the election backoff,
  # which by default grows to a minute. The third keeps the log short.
  java.options: |
    -Xmx256m -Xss512k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
    -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:-UseContainerSupport
    -Djava.net.preferIPv4Stack=true -Dzookeeper.jmx.log4j.disable=true
    -Dzookeeper.nio.numSelectorThreads=1 -Dzookeeper.nio.numWorkerThreads=0
    -Dzookeeper.commitProcessor.numWorkerThreads=0

    -Dzookeeper.fastleader.maxNotificationInterval=800
    -Dzookeeper.cnxTimeout=800

    -Dorg.slf4j.simpleLogger.defaultLogLevel=warn
    -Dorg.slf4j.simpleLogger.showShortLogName=true
    -Dorg.slf4j.simpleLogger.showThreadName=false
    -Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.NIOServerCnxn=error
    -Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.quorum.QuorumCnxManager=error
    -Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.quorum.Learner=info
    -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
setup:
  - [sh, -c, "test -e /usr/share/java/zookeeper.jar || { echo install libzookeeper-java; exit 1; }"]
  - [sh, -c, "echo {number} > myid"]
  # The server records changes of members in its configuration, so it gets a copy of its own.
  - [cp, "{config}/zoo.cfg", "{config}/live.cfg"]
setup_to_join:
  - [sh, -c, "echo {number} > myid"]
  - [cp, "{config}/zoo.cfg", "{config}/live.cfg"]
stop_removed: true
command:
  - java
  - "@{config}/java.options"
  - org.apache.zookeeper.server.quorum.QuorumPeerMain
  - "{config}/live.cfg"
ready: {port: 2181, timeout: 60s, serves_within: 60s}
driver: [/usr/bin/python3, -B, -Xsquall_preload, "{here}/zookeeper_driver.py", "{state}"]
operations: [read, put, cas, append]
workloads: [set, transactions, locks, watch]
promises: {stale: [read, read_set], events: at_most_once, clocks: [jump, rate]}
options:
  READS=linearizable: {promises: {events: at_most_once, clocks: [jump, rate]}}
data_files: ["version-2/log.*", "version-2/snapshot.*"]
actions:
  stop: {signal: SIGTERM, stops: true}
forbidden: [{text: Digests are not matching}]
# No terms: the driver reads the leader and the epoch one after the other.
evidence: [leader, replicas]
serves: [members]
ignores: [election_timeout, heartbeat_interval]
time_scale: 4
