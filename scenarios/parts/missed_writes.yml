# The others delete one key, and overwrite the other.
- wait_for: {leader: one, is_not: gone}
- {delete: {key: deleted, at: others}, if_supported: true}
- put: {key: x, value: new, at: others}
