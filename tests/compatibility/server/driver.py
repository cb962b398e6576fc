# SPDX-License-Identifier: Apache-2.0
"""Answers every request of the protocol for drivers, by asking the server of n1."""
import json
import os
import socket
import sys
import threading

printing = threading.Lock()


def ask(op):
    code = 11
    try:
        with socket.create_connection((os.environ["FIRST"], 7000), timeout=0.3) as connection:
            code = 13
            connection.sendall(json.dumps({**op, "members": init["node_ids"]}).encode() + b"\n")
            return json.load(connection.makefile())
    except (OSError, ValueError) as error:
        if op["type"] == "status":
            return {"leader": None}
        return {"type": "error", "code": code, "text": str(error)}


def answer(request):
    op = request["body"]
    reply = {"type": op["type"] + "_ok", "in_reply_to": op["msg_id"]}
    if op["type"] != "init":
        reply.update(ask(op))
    with printing:
        print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}),
              flush=True)


for request in map(json.loads, sys.stdin):
    if request["body"]["type"] == "init":
        init = request["body"]
        assert init["addresses"][init["node_id"]] == init["address"]
    threading.Thread(target=answer, args=[request], daemon=True).start()
