# Every node has two keys. `first` leads, and `gone` is one of its followers until a part says
# otherwise.
- wait_for: {leader: stable, as: first}
- put: {key: x, value: old}
- put: {key: deleted, value: old}
- agree: {nodes: 3}
- {mark: gone, nodes: first+1}
