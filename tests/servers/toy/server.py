# SPDX-License-Identifier: Apache-2.0
"""Starts a node of the toy server: server.py NAME LEDGER PEER,PEER. PLANT names its bug."""
import os
import sys

from node import Node

name, ledger, peers = sys.argv[1:]
node_type = Node
plant = os.environ.get("PLANT")
if os.environ.get("OPERATED") == "yes":
    import operated
    node_type = operated.node_with(plant)
elif os.environ.get("PEERS") == "names":
    import by_name
    node_type = getattr(by_name, (plant or "by_name").title().replace("_", ""))
elif plant == "liberties":
    import liberties
    node_type = liberties.Liberties
elif plant:
    import plants  # only now, because compiling it takes a third of the start
    import queue_plants
    node_type = plants.node_with(plant, vars(plants) | vars(queue_plants))
try:
    node = node_type(name, ledger, [peer for peer in peers.split(",") if peer])
    print("the toy is up", flush=True)
    node.run()
except OSError as error:
    sys.exit(f"stops: {error}")
