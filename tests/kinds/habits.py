# SPDX-License-Identifier: Apache-2.0
"""A correct node for lin-kv in which the first node owns the data. The argument names a habit that
Maelstrom allows."""
import json
import os
import sys
import threading

HABIT = sys.argv[1]


class Node:
    def __init__(self, init):
        self.name = init["node_id"]
        self.owner = "n0" if HABIT == "n0" else init["node_ids"][0]
        self.store, self.seen, self.refusals = {}, set(), 0
        assert HABIT != "strict_init" or set(init) == {"type", "msg_id", "node_id", "node_ids"}
        print(f"{self.name} is up \x1b[31m<b>", file=sys.stderr, flush=True)

    def send(self, dest, body):
        os.write(1, json.dumps({"src": self.name, "dest": dest, "body": body}).encode() + b"\n")

    def execute(self, op):
        if op["type"] != "write" and op["key"] not in self.store:
            return {"type": "error", "code": 20}
        if op["type"] == "read":
            return {"type": "read_ok", "value": self.store[op["key"]]}
        if op["type"] == "cas" and self.store[op["key"]] != op["from"]:
            return {"type": "error", "code": 22}
        self.store[op["key"]] = op.get("value", op.get("to"))
        return {"type": op["type"] + "_ok"}

    def serve(self, client, op):
        if HABIT == "unique_ids":
            assert (client, op["msg_id"]) not in self.seen, "a msg_id came twice"
            self.seen.add((client, op["msg_id"]))
            self.refusals += 1
            if self.refusals % 3:
                return self.send(client, {"type": "error", "code": 11, "in_reply_to": op["msg_id"]})
        reply = client, {**self.execute(op), "in_reply_to": op["msg_id"]}
        if HABIT == "late":
            threading.Timer(0.15, self.send, reply).start()
        else:
            self.send(*reply)

    def on_message(self, message):
        body = message["body"]
        assert HABIT != "needs_id" or isinstance(message["id"], int)
        if "op" in body:
            self.serve(body["client"], body["op"])
        elif HABIT == "service":
            self.send("lin-kv", body)
        elif self.name == self.owner:
            self.serve(message["src"], body)
        else:
            tag = {} if HABIT == "untyped" else {"type": "relay"}
            self.send(self.owner, {**tag, "client": message["src"], "op": body})


def main():
    messages = map(json.loads, sys.stdin)
    first = next(messages)
    node = Node(first["body"])
    node.send(first["src"], {"type": "init_ok", "in_reply_to": first["body"]["msg_id"]})
    for message in messages:
        node.on_message(message)


main()
