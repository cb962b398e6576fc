# A leader sends a new entry when it appends it. Heartbeats are 400 ms apart here, so a client would
# notice if its command had to wait for one.
# Fails with: entries_wait_for_a_heartbeat
version: 1
name: entries leave at once
description: Writes take much less time than a heartbeat interval.
tags: [availability, replication]
needs: [heartbeat_interval]
cluster: {nodes: 3, election_timeout: {min: 600ms, max: 1s}, heartbeat_interval: 400ms}
steps:
  - elect: n1
  - repeat: {times: 7, steps: [put: {key: x}, sleep: 30ms]}
  - expect: {latency: {percentile: 50, at_most: 200ms}}
