# The node restarts, is needed for a quorum, leads, and feeds a node that lags. What its recovery
# has written must then survive a second power loss. Each fault needs an id, because the suite puts
# its own before them.
- heal: all
- {mark: lagging, nodes: loses_power+1}
- {fault: partition, id: apart, isolate: lagging, may_not_match: true}
- restart: all
- put: {client: later, key: y, times: 2}
- {elect: {node: loses_power, may_fail: true}, if_supported: true}
- get: {client: later, key: x}
- heal: all
- {wait_for: {caught_up: lagging, timeout: 10s}, if_supported: true}
- {fault: power_loss, id: second_loss, target: loses_power, loses: all, may_not_match: true}
- restart: loses_power
