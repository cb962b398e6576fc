# SPDX-License-Identifier: Apache-2.0
"""The smallest correct node for lin-kv: n1 keeps a file per key, the others pass requests on."""
import json
import pathlib
import sys


def execute(op):
    if op["type"] == "init":
        return {}
    file, new = pathlib.Path("%d" % op["key"]), pathlib.Path("new")
    if op["type"] != "write" and not file.exists():
        return {"type": "error", "code": 20}
    if op["type"] == "read":
        return {"value": int(file.read_text())}
    if op["type"] == "cas" and int(file.read_text()) != op["from"]:
        return {"type": "error", "code": 22}
    new.write_text("%d" % op.get("value", op.get("to")))
    new.replace(file)
    return {}


for message in map(json.loads, sys.stdin):
    op = message["body"]
    if message["dest"] == "n1" or op["type"] == "init":
        body = {"type": op["type"] + "_ok", "in_reply_to": op["msg_id"], **execute(op)}
        message = {"src": message["dest"], "dest": message["src"], "body": body}
    else:
        message["dest"] = "n1"
    print(json.dumps(message), flush=True)
