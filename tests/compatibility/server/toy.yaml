# A kind file with every key of a server, and every placeholder.
name: toy
description: n1 keeps all data, and the drivers of the other nodes ask it
speaks: ip
package: python3
messages: toy
command: [/usr/bin/python3, -SB, "{here}/server.py", "{address}", "{state}/data", "{config}/toy.conf"]
join: [/usr/bin/python3, -SB, "{here}/server.py", "{address}", "{state}/data", "{config}/toy.conf"]
environment: {SYNC: "yes", FIRST: "{first_address}"}
files:
  toy.conf: |
    {name} is number {number} of {nodes}
    members {members:{name}={address}}
    peers {peers:{name}}
    {member_lines:member.{number}}
    {peer_lines:peer.{number}}
    settings {election_timeout_ms} {election_timeout_max_ms} {heartbeat_interval_ms} {snapshot_threshold} {pre_vote}
setup: [[sh, -c, "echo follower {number}"]]
setup_of_first: [[sh, -c, "touch data && sync data ."]]
ready: {port: 7000, text: listening, timeout: 20s}
left: removed from the cluster
driver: [/usr/bin/python3, -SB, "{here}/driver.py"]
operations: [read, put, cas, append]
evidence: [leader]
serves: [members, transfer]
settings: [election_timeout, heartbeat_interval, snapshot_threshold, pre_vote, voters]
ignores: [all]
persists: true
names_from: 1
time_scale: 1
caveats:
  power_loss: With SYNC=no it syncs nothing.
  one_way_partition: Every request needs n1.
