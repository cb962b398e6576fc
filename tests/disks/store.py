# SPDX-License-Identifier: Apache-2.0
"""A server and its driver. The server acts out one habit; the drivers keep the data in one file."""
import ctypes
import fcntl
import json
import os
import select
import signal
import socket
import sys


def serve(habit, members):
    listener = socket.create_server(("", 7000))
    if habit == "pid_file":
        with open("pid", "w") as file:
            file.write(str(os.getpid()))
    # Until a client wakes it, it only sends heartbeats for a partition to cut.
    heart = socket.socket(type=socket.SOCK_DGRAM)
    while not select.select([listener], [], [], 0.05)[0]:
        for address in members.split(","):
            heart.sendto(b"beat", (address, 7001))
    if habit == "allocates":
        os.posix_fallocate(os.open("wal", os.O_WRONLY | os.O_CREAT), 0, 1 << 30)
    if habit == "needs_io_uring" and ctypes.CDLL(None).syscall(425, 1, None) < 0:
        sys.exit("no io_uring")
    signal.pause()


def answer(request, values, is_forgetful):
    if request["type"] == "read":
        return {"value": None if is_forgetful else values.get(request["key"])}
    if request["type"] == "write":
        values[request["key"]] = request["value"]
    return {}


def drive(path, habit):
    for line in sys.stdin:
        request = json.loads(line)["body"]
        if request.get("key") == "wake":
            socket.create_connection(("127.0.0.1", 7000)).close()
        with open(path, "a+") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.seek(0)
            values = dict(map(json.loads, file))
            reply = answer(request, values, habit == "forgets" and request.get("key") == "k1")
            if request["type"] == "write":  # one append, which no kill can tear
                file.write(json.dumps([request["key"], request["value"]]) + "\n")
        reply |= {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
        print(json.dumps({"body": reply}), flush=True)


if sys.argv[1] == "serve":
    serve(*sys.argv[2:])
else:
    drive(*sys.argv[2:])
