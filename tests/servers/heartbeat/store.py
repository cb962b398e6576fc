# SPDX-License-Identifier: Apache-2.0
"""A correct store. Its nodes share one ledger outside their disks, and exchange heartbeats over the
network. A node serves while it hears a majority and the leader. A subclass changes one thing."""
import json
import os
import select
import signal
import socket
import sys
import time
import zlib
from collections import defaultdict

now = time.monotonic
BEAT, SILENCE = 0.1, 0.35
REFUSED, UNKNOWN, MISMATCH, ABORTED = 11, 13, 22, 30


class Correct:
    def __init__(self):
        self.name, ledger, peers = sys.argv[-3:]
        self.peers = [peer for peer in peers.split(",") if peer]
        self.ledger, self.offset = open(ledger, "a+b", buffering=0), 0
        self.lists, self.digests, self.applied = defaultdict(list), [0], 0
        self.heard, self.streams, self.later, self.began = {}, {}, [], now()
        self.log = os.open("raft_log", os.O_CREAT | os.O_WRONLY)
        self.catch_up()
        self.restarts = self.lists["#starts"].count(self.name)
        self.push("#starts", self.name)

    def catch_up(self):
        while data := os.pread(self.ledger.fileno(), 1 << 16, self.offset).rpartition(b"\n")[0]:
            self.offset += len(data) + 1
            for line in data.split(b"\n"):
                key, value = json.loads(line)
                self.lists[key].append(value)
                if key[0] != "#":
                    self.digests.append(zlib.crc32(line, self.digests[-1]))

    def push(self, key, value):
        self.ledger.write(json.dumps([key, value]).encode() + b"\n")
        self.catch_up()

    def last(self, key):
        return (self.lists[key] or [None])[-1]

    def alive(self):
        return {self.name} | {name for name, at in self.heard.items() if now() - at < SILENCE}

    def has_quorum(self):
        return 2 * len(self.alive()) > len(self.peers) + 1

    def serves(self):
        return self.has_quorum() and self.last("#leader") in self.alive()

    def wants_election(self):
        return (now() - self.began > SILENCE and self.has_quorum()
                and self.last("#leader") not in self.alive() and self.name == min(self.alive()))

    def apply(self):
        if self.serves():
            self.applied = len(self.digests) - 1

    def start(self):
        pass

    def tick(self):
        pass

    def stop(self):
        os._exit(0)

    def action(self, name):
        pass

    def replica(self, position):
        position = self.applied if position is None else min(position, self.applied)
        return {"position": position, "digest": str(self.digests[position])}

    def watch(self, client, body):
        after = self.streams.get((client, body["stream"]), body["after"])
        values = self.lists[body["key"]][after:] if self.serves() else []
        self.streams[client, body["stream"]] = after + len(values)
        return {"events": [{"revision": after + n + 1, "value": one}
                           for n, one in enumerate(values)]}

    def operate(self, op, body):
        if not self.serves():
            return REFUSED
        if op == "read":
            return {"value": self.last(body["key"])}
        if op == "read_set":
            return {"elements": self.lists[body["key"]]}
        if op == "txn":
            return self.transact(body["txn"])
        if op == "cas":
            matches = self.last(body["key"]) == body["from"]
            return self.push(body["key"], body["to"]) if matches else MISMATCH
        self.push(body["key"], body.get("value", body.get("element")))

    def transact(self, steps):
        for step in steps:
            if step[0] == "append":
                self.push(*step[1:])
            else:
                step[2] = list(self.lists[step[1]])
        return {"txn": steps}

    def perform(self, client, body):
        op = body["type"]
        if op == "status":
            return {"leader": self.last("#leader") if self.serves() else None,
                    "term": len(self.lists["#leader"])}
        if op == "replica":
            return self.replica(body.get("position"))
        if op == "action":
            return self.action(body["name"])
        if op == "watch":
            return self.watch(client, body)
        return None if op == "init" else self.operate(op, body)

    def delay_of(self, body):
        return min(0.1, body["wait_ms"] / 1000) if body["type"] == "watch" else 0

    def answer(self, request):
        body = request["body"]
        self.catch_up()
        self.apply()
        result = self.perform(request["src"], body) or {}
        reply = ({"type": "error", "code": result} if isinstance(result, int)
                 else {"type": body["type"] + "_ok", **result})
        reply["in_reply_to"] = body["msg_id"]
        message = {"src": request["dest"], "dest": request["src"], "body": reply}
        self.link.sendall(json.dumps(message).encode() + b"\n")

    def send(self, data):
        for peer in self.peers:
            self.udp.sendto(data, (peer, 7001))

    def run(self):
        signal.signal(signal.SIGTERM, lambda *_: self.stop())
        os.write(self.log, b"x")
        os.fsync(self.log)
        self.start()
        self.udp = socket.socket(type=socket.SOCK_DGRAM)
        self.udp.bind(("", 7001))
        listener = socket.create_server(("127.0.0.1", 7000))
        print("the store is up", flush=True)
        self.link = listener.accept()[0]
        self.link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        rest, beat = b"", 0
        while True:
            due = min([beat] + [at for at, _ in self.later[:1]])
            ready = select.select([self.link, self.udp], [], [], max(due - now(), 0))[0]
            if self.udp in ready:
                self.heard[self.udp.recv(2).decode()] = now()
            if self.link in ready:
                data = self.link.recv(1 << 16) or signal.pause() or b""
                *lines, rest = (rest + data).split(b"\n")
                self.later += [(now() + self.delay_of(one["body"]), one)
                               for one in map(json.loads, lines)]
                self.later.sort(key=lambda one: one[0])
            while self.later and self.later[0][0] <= now():
                self.answer(self.later.pop(0)[1])
            if now() >= beat:
                beat = now() + BEAT
                self.send(self.name.encode())
                self.catch_up()
                if self.wants_election():
                    self.push("#leader", self.name)
                self.tick()
