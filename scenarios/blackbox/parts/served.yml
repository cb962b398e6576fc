# Waits until the cluster serves clients. The check `convergence` judges one that never does.
- mark: asked
- repeat:
    duration: 3s
    until: {acknowledged: {by: all, since: asked, at_least: 20}}
    steps: [{sleep: 50ms}]
