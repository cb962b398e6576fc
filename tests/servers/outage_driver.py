# SPDX-License-Identifier: Apache-2.0
"""The driver of a store and broker that it keeps in its own memory. It has one scheduled outage:
from START to END in the simulator's seconds, it refuses or ignores (HOW) the requests whose type
is in TYPES and whose key is KEY. An empty KEY stands for any. With NODE, only the node of
that name has the outage."""
import collections
import itertools
import json
import os
import sys
import time

SIMULATED_EPOCH = 946684800
values = {}
queues = collections.defaultdict(dict)  # by position: the value, and until when it is held
positions = itertools.count(1)


def is_out(op):
    now = time.time() - SIMULATED_EPOCH
    return (float(os.environ["START"]) <= now < float(os.environ["END"])
            and op["type"] in os.environ["TYPES"].split(",")
            and os.environ.get("NODE") == os.environ.get("SELF")
            and os.environ.get("KEY", "") in ("", op.get("key")))


def fetch(queue, count, ttl_ms):
    due = [at for at, (_, held) in queue.items() if held <= time.time()][:count]
    for at in due:
        queue[at] = queue[at][0], time.time() + ttl_ms / 1000
    return [{"value": queue[at][0], "receipt": str(at), "position": at} for at in due]


def perform(op):
    key = op.get("key")
    match op["type"]:
        case "read":
            return {"value": values.get(key)}
        case "write":
            values[key] = op["value"]
        case "publish":
            queues[key][position := next(positions)] = op["value"], 0
            return {"position": position}
        case "fetch":
            return {"messages": fetch(queues[key], op["count"], op["ttl_ms"])}
        case "ack":
            for receipt in op["receipts"]:
                queues[key].pop(int(receipt), None)
        case "inspect_queue":
            return {"type": "error", "code": 10}
    return {}


for line in sys.stdin:
    op = json.loads(line)["body"]
    if is_out(op) and os.environ["HOW"] == "hangs":
        continue
    answer = {"type": "error", "code": 11, "text": "out"} if is_out(op) else perform(op)
    print(json.dumps({"body": {"type": op["type"] + "_ok", "in_reply_to": op["msg_id"], **answer}}),
          flush=True)
