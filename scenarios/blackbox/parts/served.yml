# Waits until the cluster serves clients. If it does not, the next fault tests nothing, and the run
# cannot pass. The check `convergence` judges a cluster that never serves.
- mark: asked
- repeat:
    duration: 15s
    until: {acknowledged: {by: all, since: asked, at_least: 12}}
    required: true
    steps: [{sleep: 50ms}]
