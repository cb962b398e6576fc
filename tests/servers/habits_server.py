# SPDX-License-Identifier: Apache-2.0
"""A key-value store of one node, with habits that Linux allows: habits_server.py PORT SYNC HABIT...

SYNC names the way in which a write becomes durable. The habits `never_syncs` and `syncs_late` lose
acknowledged writes at a power loss. With `--driver PORT` it is the driver of such a server.
"""
import ctypes
import fcntl
import json
import mmap
import os
import signal
import socket
import sys
import time

RECORD = 128
MAPPED = ctypes.c_size_t(1 << 20)
MS_SYNC = 4
libc = ctypes.CDLL(None)
libc.mmap.restype = ctypes.c_void_p


class Store:
    def __init__(self, way, habits):
        self.way, self.habits, self.values, self.end = way, habits, {}, 0
        self.folder = os.open(".", os.O_RDONLY)
        flags = {"o_dsync": os.O_DSYNC, "o_sync": os.O_SYNC}.get(way, 0)
        self.plain = os.open("log", os.O_RDWR | os.O_CREAT)
        self.log = os.open("log", os.O_RDWR | flags)
        while len(record := os.pread(self.log, RECORD, self.end)) == RECORD and record[0]:
            self.values.update([json.loads(record)])
            self.end += RECORD
        if way == "msync":
            self.view = ctypes.c_void_p(libc.mmap(None, MAPPED, mmap.PROT_READ, mmap.MAP_SHARED,
                                                  self.log, ctypes.c_long(0)))
        os.fsync(self.log)
        os.fsync(self.folder)

    def put(self, key, value):
        record = json.dumps([key, value]).encode().ljust(RECORD)
        if "syncs_late" in self.habits:
            os.fsync(self.plain)
        if self.habits & {"never_syncs", "syncs_late"}:
            os.pwrite(self.plain, record, self.end)
        elif self.way == "rename":
            self.replace(os.pread(self.log, self.end, 0) + record)
        else:
            flags = os.RWF_DSYNC if self.way == "rwf_dsync" else 0
            os.pwritev(self.log, [record], self.end, flags)
            self.sync()
        self.end += RECORD
        self.values[key] = value

    def sync(self):
        if self.way in ("fsync", "fdatasync"):
            getattr(os, self.way)(self.log)
        elif self.way == "other_descriptor":
            os.fsync(self.plain)
        elif self.way == "msync":
            assert libc.msync(self.view, MAPPED, MS_SYNC) == 0

    def replace(self, content):
        os.close(self.log)
        self.log = os.open("new", os.O_RDWR | os.O_CREAT | os.O_TRUNC)
        os.write(self.log, content)
        os.fsync(self.log)
        os.rename("new", "log")
        os.fsync(self.folder)


class Server:
    def __init__(self, way, habits):
        if "logs_here" in habits:
            self.diary = os.open("diary", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
            os.chdir(os.environ["ELSEWHERE"])
        if "maps_an_index" in habits:
            index = os.open("db-shm", os.O_RDWR | os.O_CREAT)
            os.ftruncate(index, 4096)
            self.index = mmap.mmap(index, 4096)
        if "opens_late" in habits:
            time.sleep(1.3)
        self.habits, self.store = habits, Store(way, habits)
        self.serves_from = time.monotonic() + (1.2 if "slow_start" in habits else 0)
        self.is_fenced = False

    def answer(self, op):
        if time.monotonic() < self.serves_from:
            return {"type": "error", "code": 11}
        if "slow_answers" in self.habits:
            time.sleep(0.06)
        found = self.store.values.get(op["key"])
        if op["type"] == "read":
            return {"type": "read_ok", "value": found}
        if self.is_fenced:
            return {"type": "error", "code": 11}
        refuses = op.get("from") is None and "never_creates" in self.habits
        if op["type"] == "cas" and (found != op["from"] or refuses):
            return {"type": "error", "code": 22}
        if "takes_no_writes" in self.habits and op["key"].startswith("k"):
            return {"type": "error", "code": 11}
        try:
            self.store.put(op["key"], op.get("value", op.get("to")))
        except OSError:
            self.is_fenced = True
            return {"type": "error", "code": 13}
        if "logs_here" in self.habits:
            os.write(self.diary, b"a write\n")
        for number in range(140 * ("many_files" in self.habits and op["key"] == "x")):
            with open(f"file{number}", "w") as file:
                file.write("unsynced")
        return {"type": op["type"] + "_ok"}


def serve(port, way, habits):
    if "locks" in habits:
        fcntl.flock(os.open(".", os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    if "children" in habits and (child := os.fork()):
        signal.signal(signal.SIGTERM, lambda *_: os.kill(child, signal.SIGTERM))
        os.wait()
        return
    if "children" in habits:
        os.setsid()
    delay = 2.2 if "late_exit" in habits else 0
    signal.signal(signal.SIGTERM, lambda *_: (time.sleep(delay), os._exit(0)))
    server = Server(way, habits)
    listener = socket.create_server(("", port))
    while True:
        with listener.accept()[0].makefile("rw") as link:
            for line in link:
                print(json.dumps(server.answer(json.loads(line))), file=link, flush=True)


def drive(port):
    link = socket.create_connection(("127.0.0.1", port)).makefile("rw")
    for request in map(json.loads, sys.stdin):
        op, reply = request["body"], {"type": "init_ok"}
        if op["type"] != "init":
            try:
                print(json.dumps(op), file=link, flush=True)
                reply = json.loads(link.readline())
            except (OSError, ValueError):
                reply = {"type": "error", "code": 13}
        print(json.dumps({"body": {**reply, "in_reply_to": op["msg_id"]}}), flush=True)


if sys.argv[1] == "--driver":
    drive(int(sys.argv[2]))
else:
    serve(int(sys.argv[1]), sys.argv[2], set(sys.argv[3:]))
