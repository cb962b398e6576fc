# A tenth of the messages arrives with wrong bits. Raft trusts its peers, so a node has to find the
# damage by the checksum and to discard the message, as if it had been lost.
# Fails with: damaged_message_is_fatal
version: 1
name: damaged messages
description: No node acts on a damaged message.
tags: [network, corrupt]
cluster: {nodes: 3}
workload: {clients: 4, rate: 100}
steps:
  - wait_for: {leader: stable}
  - {fault: corrupt, id: noise, percent: 10}
  - {name: a node finds the damage, wait_for: {event: {type: discarded}, timeout: 20s}}
  - sleep: 3s
  - {wait_for: {affected: {by: noise, at_least: 30}, timeout: 20s}, premise: true}
