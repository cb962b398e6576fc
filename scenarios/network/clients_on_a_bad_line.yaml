# The clients' requests and answers pass the same network as the messages between nodes. Some are
# lost, some arrive twice, and for a second nothing passes between the clients and the leader.
# Fails with: retry_executed_again, old_request_executed_again
version: 1
name: clients on a bad line
description: Each operation takes effect at most once, whatever happens to its messages.
tags: [network, clients, sessions]
cluster: {nodes: 3}
workload: {clients: 6, rate: 150, through_proxy: true}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: loss, id: lost, percent: 15, messages: [client_request, client_reply]}
  - {fault: duplicate, id: copies, percent: 30, latency: 30ms, messages: [client_request, client_reply]}
  - sleep: 2s
  - {wait_for: {affected: {by: lost, at_least: 30}, timeout: 20s}, premise: true}
  - {wait_for: {affected: {by: copies, at_least: 50}, timeout: 20s}, premise: true}
  - {name: the leader hears no client, fault: loss, id: cut, percent: 100, src: clients, dst: first}
  - sleep: 1s
  - expect: {acknowledged: {by: first, since: cut, at_most: 0}}
  - heal: all
  - sleep: 1s
