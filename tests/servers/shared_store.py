# SPDX-License-Identifier: Apache-2.0
"""The driver of a cluster that keeps its values in one folder: shared_store.py FOLDER RULE.

RULE is a Python expression that says how this node treats a request: "serve", "refuse", "ignore",
"forget" (a read finds nothing), or the seconds by which a served answer is late. It sees `node`,
`op`, `age` (of the process), `restarted`, and `silent`: for how long each peer has not been heard.
"""
import json
import os
import pathlib
import socket
import sys
import threading
import time

FOLDER, RULE = pathlib.Path(sys.argv[1]), sys.argv[2]
BORN = time.monotonic()
heard = {}
printing = threading.Lock()
udp = socket.socket(type=socket.SOCK_DGRAM)


def greet(addresses):
    while True:
        for address in addresses:
            udp.sendto(b".", (address, 7000))
        time.sleep(0.02)


def listen():
    while True:
        heard[udp.recvfrom(1)[1][0]] = time.monotonic()


def reply_to(op):
    if op["type"] == "status":
        return {"type": "status_ok", "leader": "n1"}
    now = time.monotonic()
    silent = [now - at for at in list(heard.values())]
    how = eval(RULE, {"node": node, "op": op, "age": now - BORN, "restarted": restarted,
                      "silent": silent})
    if how in ("refuse", "ignore"):
        return {"type": "error", "code": 11} if how == "refuse" else None
    path, reply = FOLDER / op["key"], {"type": op["type"] + "_ok"}
    if op["type"] == "read":
        reply["value"] = path.read_text() if path.exists() and how != "forget" else None
    elif how != "forget":
        new = FOLDER / f".{node}.{os.getpid()}.{op['msg_id']}"
        new.write_text(op["value"])
        new.replace(path)
    if not isinstance(how, str):
        time.sleep(how)
    return reply


def send(op, reply):
    if reply:
        with printing:
            print(json.dumps({"body": {**reply, "in_reply_to": op["msg_id"]}}), flush=True)


init = json.loads(input())["body"]
node = init["node_id"]
FOLDER.mkdir(exist_ok=True)
restarted = (FOLDER / f".{node}").exists()
(FOLDER / f".{node}").touch()
udp.bind(("", 7000))
peers = [address for name, address in init["addresses"].items() if name != node]
threading.Thread(target=greet, args=[peers], daemon=True).start()
threading.Thread(target=listen, daemon=True).start()
send(init, {"type": "init_ok"})
for line in sys.stdin:
    threading.Thread(target=lambda op: send(op, reply_to(op)), args=[json.loads(line)["body"]],
                     daemon=True).start()
