# Resource samples that keep growing, and a threshold on them.
version: 1
name: leak
seed: 1
cluster: {nodes: 1, kind: "counter.yaml:LEAKS=yes"}
steps: [sleep: 15s]
thresholds: {descriptors: [growth < 5]}
