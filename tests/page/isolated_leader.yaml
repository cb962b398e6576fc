# The scenario of the manual's pictures. Fixed election timeouts make n1 lead first and n2 second.
version: 1
name: tutorial
cluster:
  nodes: 3
  profile: figure2
  node_settings:
    n1: {election_timeout: 200ms}
    n2: {election_timeout: 300ms}
    n3: {election_timeout: 520ms}
steps:
  - {fault: delay, id: wan, latency: 15ms}
  - agree: {nodes: 3, times: 2}
  - {fault: partition, id: cut, isolate: n1}
  - {name: n1 cannot commit these, start: {target: n1, count: 3}}
  - {name: n2 and n3 commit another, agree: {nodes: 2}}
  - {fault: kill, id: crash, target: n2}
  - heal: cut
  - sleep: 1s
