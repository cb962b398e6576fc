# SPDX-License-Identifier: Apache-2.0
"""usage: server.py ADDRESS DATA CONFIG. Executes one request for each connection."""
import json
import os
import pathlib
import signal
import socket
import sys

address, data, config = sys.argv[1:]
log = open(data, "a+")
log.seek(0)
values = dict(json.loads(line) for line in log if line.endswith("\n"))


def store(key, value):
    values[key] = value
    print(json.dumps([key, value]), file=log, flush=True)
    if os.environ["SYNC"] == "yes":
        os.fsync(log.fileno())
    return {}


def execute(op):
    key, leader = op.get("key"), values.get("/leader", "n1")
    voters = values.get("/voters", op["members"])
    match op["type"]:
        case "read":
            return {"value": values.get(key)}
        case "write":
            return store(key, op["value"])
        case "append":
            return store(key, values.get(key, "") + op["value"])
        case "cas" if values.get(key) == op["from"]:
            return store(key, op["to"])
        case "cas":
            return {"type": "error", "code": 22, "text": "another value"}
        case "transfer":
            return store("/leader", op["to"])
        case "change_members":
            return store("/voters", sorted({*voters, *op["voters"]} - {*op["remove"]}))
    return {"leader": leader, "term": 6 + int(leader[1:]), "voters": voters, "learners": []}


signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
listener = socket.create_server((address, 7000))
print(pathlib.Path(config).read_text() + f"listening with {len(values)} keys", flush=True)
while True:
    try:
        with listener.accept()[0] as connection:
            connection.settimeout(0.2)
            request = json.loads(connection.makefile().readline())
            connection.sendall(json.dumps(execute(request)).encode())
    except (OSError, ValueError):
        pass  # a peer has ended, or squall has probed the port
