# Only a leader shows what its state machine has. The history says which answers are right.
- agree: {nodes: 3}
- {elect: {node: gone}, premise: true, if_supported: true}
- get: {key: x}
- get: {key: deleted}
- get: {key: tail}
