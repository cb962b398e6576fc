# SPDX-License-Identifier: Apache-2.0
"""A node of the toy server: its elections, its rounds of datagrams and its clients.

The ledger alone makes it correct: a batch counts only if no later leader has signed in before it.
The datagrams make it behave as a cluster. A leader needs a majority to sign in and to append, and
a follower reads the ledger only as far as a leader has told it."""
import json
import os
import select
import socket
import time

from machine import NO_EFFECT, REQUESTS, UNKNOWN, Machine, Stream, error
from storage import Journal, Ledger

PORT = 7000
TICK = 0.015
ELECTION_TIMEOUT = 0.15  # and up to twice as much
STREAM_TIMEOUT = 0.5  # without a leader
PATIENCE = 1.5  # longer than that of squall's clients, so some writes take effect after them
REPEAT_AFTER = 0.1
REQUESTS_IN_A_DATAGRAM = 24


class Node:
    machine_type, stream_type, journal_type = Machine, Stream, Journal

    def __init__(self, name, ledger, peers):
        self.name, self.peers = name, peers
        self.quorum = (len(peers) + 1) // 2  # of the peers
        self.ledger, self.journal = Ledger(ledger), self.journal_type()
        self.machine = self.machine_type()
        self.udp = socket.socket(type=socket.SOCK_DGRAM)
        self.udp.bind(("", PORT))
        self.listener = socket.socket(socket.AF_UNIX)
        self.listener.bind("\0toy")
        self.listener.listen()
        self.link, self.input, self.output = None, b"", []
        self.born = self.now = time.monotonic()
        self.leads = False
        self.heard_at = float("-inf")  # from a leader, or as the leader from a majority
        self.voters = set()
        self.postpone_election()
        self.round, self.confirmed, self.acknowledged = 0, 0, {}
        self.gathered = {}  # the followers' requests, by id
        self.open = {}  # the requests of this node's clients, by id
        self.streams, self.polls = {}, {}  # by client

    def run(self):
        next_tick = 0
        while True:
            sockets = [self.udp, self.link or self.listener]
            wait = max(0, next_tick - time.monotonic()) if self.leads else 2 * TICK
            readable = select.select(sockets, [], [], wait)[0]
            self.now = time.monotonic()
            if self.udp in readable:
                self.receive_datagrams()
            if self.listener in readable:
                self.link = self.listener.accept()[0]
            elif self.link in readable:
                self.receive_requests()
            if self.now >= next_tick:
                next_tick = self.now + TICK
                self.tick()
            self.answer_polls()
            if self.output:
                self.link.sendall("".join(self.output).encode())
                self.output.clear()

    def tick(self):
        if self.leads:
            self.lead()
        elif self.now > self.election_at:
            self.send(self.peers, type="campaign", term=self.machine.term)
            self.count_votes()
        for op in [op for op in self.open.values() if self.now > op["at"] + PATIENCE]:
            self.reply(self.open.pop(op["id"]), error(UNKNOWN, "no leader has confirmed it"))

    def knows_leader(self):
        return self.now < self.heard_at + (2 if self.leads else 1) * ELECTION_TIMEOUT

    def postpone_election(self):
        self.election_at = self.now + ELECTION_TIMEOUT * (1 + os.urandom(1)[0] / 255)
        self.voters.clear()

    def send(self, addresses, **message):
        datagram = json.dumps(message).encode()
        for address in addresses:
            try:
                self.udp.sendto(datagram, socket.MSG_DONTWAIT, (address, PORT))
            except OSError:
                pass  # as good as lost

    def receive_datagrams(self):
        newest_round = None
        while True:
            try:
                datagram, (peer, _) = self.udp.recvfrom(1 << 16, socket.MSG_DONTWAIT)
            except BlockingIOError:
                break
            message = json.loads(datagram)
            is_current = message["term"] == self.machine.term
            if message["type"] == "round":
                self.follow(message["commit"])
                if message["term"] == self.machine.term:
                    newest_round = peer, message
            elif message["type"] == "acknowledge" and is_current and self.leads:
                self.acknowledged[peer] = max(message["round"], self.acknowledged.get(peer, 0))
                self.gathered.update((op["id"], op) for op in message["requests"])
            elif message["type"] == "campaign" and not self.knows_leader():
                self.send([peer], type="vote", term=message["term"])
            elif message["type"] == "vote" and is_current and self.now > self.election_at:
                self.voters.add(peer)
        if newest_round and newest_round[1]["term"] == self.machine.term:
            self.acknowledge(*newest_round)
        elif self.voters:
            self.count_votes()

    def acknowledge(self, leader, message):
        self.journal.note(self.ledger.position)
        self.heard_at = self.now = time.monotonic()
        self.postpone_election()
        due = [op for op in self.open.values() if self.now > op.get("repeat_at", 0)]
        for op in due[:REQUESTS_IN_A_DATAGRAM]:
            op["repeat_at"] = self.now + REPEAT_AFTER
        self.send([leader], type="acknowledge", term=message["term"], round=message["round"],
                  requests=due[:REQUESTS_IN_A_DATAGRAM])

    def count_votes(self):
        if len(self.voters) < self.quorum:
            return
        self.postpone_election()
        term = self.machine.term
        self.follow(self.ledger.end())
        if self.machine.term == term:  # otherwise a rival was quicker
            self.ledger.append(self.claim(term + 1))
            self.follow(self.ledger.end())
            self.leads = (self.machine.term, self.machine.leader) == (term + 1, self.name)
        if self.leads:
            print(f"leads term {self.machine.term}", flush=True)
            self.heard_at = self.now
            self.confirmed, self.acknowledged, self.gathered = self.round, {}, {}

    def claim(self, term):
        return {"term": term, "leader": self.name, "at": time.monotonic()}

    def lead(self):
        rounds = [self.round, *sorted(self.acknowledged.values(), reverse=True)]
        if len(rounds) > self.quorum and rounds[self.quorum] > self.confirmed:
            self.confirmed, self.heard_at = rounds[self.quorum], self.now
            self.commit()
        elif not self.knows_leader():
            self.leads = False
        if self.leads:
            self.round += 1
            self.send(self.peers, type="round", term=self.machine.term, round=self.round,
                      commit=self.ledger.position)
        self.postpone_election()

    def commit(self):
        batch = [op for op in (self.gathered | self.open).values()
                 if op["id"] not in self.machine.done]
        self.gathered = {}
        if batch:
            self.ledger.append({"term": self.machine.term, "at": time.monotonic(),
                                "requests": batch})
            self.follow(self.ledger.end())
            self.journal.note(self.ledger.position)

    def follow(self, end):
        for record in self.ledger.read_until(end):
            term = self.machine.term
            for id, reply in self.machine.apply(record).items():
                if id in self.open:
                    self.reply(self.open.pop(id), reply)
            self.leads &= self.machine.term == term

    def receive_requests(self):
        received = self.link.recv(1 << 16)
        if not received:
            self.link, self.open, self.polls = None, {}, {}
        *lines, self.input = (self.input + received).split(b"\n")
        for request in map(json.loads, lines):
            op = request["body"]
            self.serve({**op, "client": request["src"], "at": self.now,
                        "id": f"{self.name}.{self.born:.3f}.{op['msg_id']}"})

    def serve(self, op):
        if op["type"] == "init":
            self.reply(op, {"type": "init_ok"})
        elif op["type"] == "status":
            self.reply(op, {"type": "status_ok", "term": self.machine.term,
                            "leader": self.machine.leader if self.knows_leader() else None})
        elif op["type"] == "watch":
            self.watch(op)
        elif op["type"] not in REQUESTS:
            self.reply(op, error(10, op["type"]))
        elif not self.knows_leader():
            self.serve_without_leader(op)
        elif op["type"] == "publish":  # its padding would not fit into a datagram
            self.open[op["id"]] = {**op, "value": op["value"].rstrip("_")}
        else:
            self.open[op["id"]] = op

    def serve_without_leader(self, op):
        self.reply(op, error(NO_EFFECT, "no leader"))

    def watch(self, op):
        stream = self.streams.get(op["client"])
        if stream is None or stream.number != op["stream"]:
            self.streams[op["client"]] = self.stream_type(self.machine, op)
        self.polls[op["client"]] = op

    def answer_polls(self):
        for client, op in list(self.polls.items()):
            stream = self.streams[client]
            stream.is_broken |= self.now > self.heard_at + STREAM_TIMEOUT
            if stream.is_broken:
                self.reply(self.polls.pop(client), error(NO_EFFECT, "the stream has broken"))
            elif (events := stream.fetch()) or self.now > op["at"] + op["wait_ms"] / 1000:
                self.reply(self.polls.pop(client), {"type": "watch_ok", "events": events})

    def reply(self, op, body):
        body = {**body, "in_reply_to": op["msg_id"]}
        self.output.append(json.dumps({"src": self.name, "dest": op["client"], "body": body}))
        self.output.append("\n")
