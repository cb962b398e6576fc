# For --test template.
version: 1
name: restart
seed: 1
cluster: {nodes: 1, kind: counter.yaml}
steps: [sleep: 2s, {fault: kill, target: n1, restart_after: 100ms, machine: up}, sleep: 1s]
