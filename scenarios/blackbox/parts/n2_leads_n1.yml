# Cuts n3 off, and leaves n2 as the leader, on any Raft: n1 has missed a write, so it cannot win.
- {fault: partition, id: behind, isolate: n1}
- put: {key: x, value: missed, at: [n2, n3], timeout: 20s}
- {fault: partition, isolate: n3}
- heal: behind
- put: {key: x, value: old, at: n2, timeout: 20s}
