# Links that work in one direction only. First the leader receives nothing, but its heartbeats still
# arrive, as in the Cloudflare outage of 2020-11-02. Then one follower receives nothing, then
# another follower cannot send.
# Fails with: deaf_leader_stays, outsider_deposes_leader
version: 1
name: one-way partition
description: The deaf leader steps down, and no follower disturbs its successor.
tags: [availability, partition]
needs: [check_quorum, pre_vote]
points: [timeout.follower]
cluster: {nodes: 5}
workload: {clients: 4, rate: 40}
steps:
  - wait_for: {leader: stable, as: first}
  - {name: "the leader receives nothing, apart from the ACKs without which TCP would fall silent",
     fault: loss, percent: 100, id: deaf, dst: first, messages: [append_entries, append_entries_reply, pre_vote, request_vote]}
  - {name: another node takes over, wait_for: {leader: one, is_not: first, timeout: 10s}}
  - agree: {nodes: 4}
  - heal: deaf

  - wait_for: {leader: stable, as: second, timeout: 10s}
  - {name: a follower receives nothing, fault: partition, id: deaf_follower, isolate: second+1, direction: to, duration: 1500ms}
  - sleep: 1500ms
  - expect: {leader: one, is: second}
  - {name: a follower cannot send, fault: partition, id: mute_follower, isolate: second+2, direction: from, duration: 1500ms}
  - sleep: 1500ms
  - wait_for: {leader: stable, is: second, timeout: 10s}
  - expect: {term_unchanged: second}
