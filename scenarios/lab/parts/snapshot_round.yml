# All nodes keep up, and their logs stay small.
- repeat: {times: {min: 5, max: 14}, steps: [{start: {target: $sender, wait: false}}]}
- agree: {nodes: 3}
- expect: {log_bytes: {at_most: 1999}}
