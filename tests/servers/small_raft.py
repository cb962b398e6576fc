# SPDX-License-Identifier: Apache-2.0
"""A small key-value store on Raft, in lines of JSON: small_raft.py ADDRESS PEER...

Peers use port 7001 and clients 7000. $VOTE names a field that holds the number of the candidate
with the vote, in place of a flag, and the numbers count from $FIRST. The words of $MODE:

  snapshots    it compacts its log four times a second, and answers a snapshot with its term
  says_yes     that reply also has `success`
  bare_beats   a heartbeat is a call of its own, which names no entry
  quiet_beats  it answers a heartbeat only to reject it
  drops        a bug: it never installs a snapshot
  revotes      a bug: it forgets whom it has voted for
"""
import json
import os
import random
import select
import socket
import sys
import time

ME, PEERS = sys.argv[1], sys.argv[2:]
MODE = set(os.environ.get("MODE", "").split(","))
VOTE, FIRST = os.environ.get("VOTE"), int(os.environ.get("FIRST", 1))
NUMBER, NOBODY = sorted(sys.argv[1:]).index(ME) + FIRST, FIRST - 1
now = time.monotonic


class Node:
    def __init__(self):
        saved = [0, NOBODY, 0, [{"term": 0}], {}]
        if os.path.exists("disk"):
            with open("disk") as file:
                saved = json.load(file)
        self.term, self.vote, self.base, self.log, self.snapshot = saved
        self.store, self.commit = dict(self.snapshot), self.base
        self.role, self.leader, self.votes = "follower", "", set()
        self.match, self.sent, self.waiting, self.asked = {}, {}, {}, {}
        self.links, self.unread, self.serial, self.beat, self.compacts_at = {}, {}, 0, 0, 0
        self.wait_again()

    def wait_again(self):
        self.deadline = now() + random.uniform(0.15, 0.3)

    def last(self):
        return self.base + len(self.log) - 1

    def term_at(self, index):
        return self.log[index - self.base]["term"] if self.base <= index <= self.last() else None

    def save(self):
        with open("disk.new", "w") as file:
            file.write(json.dumps([self.term, self.vote, self.base, self.log, self.snapshot]))
            file.flush()
            os.fsync(file.fileno())
        os.rename("disk.new", "disk")
        folder = os.open(".", os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)

    def close(self, link):
        self.unread.pop(link, None)
        link.close()

    def send(self, link, **message):
        try:
            link.sendall(json.dumps(message).encode() + b"\n")
        except BlockingIOError:
            pass
        except OSError:
            self.close(link)

    def adopt(self, link):
        link.setblocking(False)
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.unread[link] = b""
        return link

    def ask(self, peer, call, **request):
        if self.links.get(peer) not in self.unread:
            self.links[peer] = self.adopt(socket.socket())
            self.links[peer].connect_ex((peer, 7001))
        self.serial += 1
        self.asked[self.serial] = peer, self.term, request
        self.send(self.links[peer], id=self.serial, type=call, term=self.term, **request)

    def see(self, term):
        if term > self.term:
            self.term, self.vote, self.role, self.leader = term, NOBODY, "follower", ""
            self.save()
            while self.waiting:
                self.send(self.waiting.popitem()[1], status="lost")

    def apply(self, upto):
        while self.commit < upto:
            self.commit += 1
            command = self.log[self.commit - self.base]
            if "value" in command:
                self.store[command["key"]] = command["value"]
            if link := self.waiting.pop(self.commit, None):
                self.send(link, status="ok", value=self.store.get(command["key"]))

    def replicate(self, peer):
        previous = self.sent[peer]
        if previous < self.base:
            self.sent[peer] = self.base
            return self.ask(peer, "install_snapshot", data=json.dumps(self.snapshot),
                            last_included_index=self.base,
                            last_included_term=self.term_at(self.base))
        entries = self.log[previous + 1 - self.base:][:50]
        if "bare_beats" in MODE and not entries and self.match[peer] == previous:
            return self.ask(peer, "heartbeat", leader_id=ME,
                            leader_commit=min(self.commit, previous))
        self.sent[peer] += len(entries)
        self.ask(peer, "append_entries", leader_id=ME, prev_log_index=previous, entries=entries,
                 prev_log_term=self.term_at(previous), leader_commit=self.commit)

    def append(self, **command):
        self.log.append({"term": self.term, **command})
        self.save()
        for peer in PEERS:
            self.replicate(peer)

    def on_request_vote(self, request):
        own = self.term_at(self.last()), self.last()
        grants = (request["term"] == self.term
                  and (self.vote in (NOBODY, request["candidate_id"]) or "revotes" in MODE)
                  and (request["last_log_term"], request["last_log_index"]) >= own)
        if grants:
            self.vote = request["candidate_id"]
            self.save()
            self.wait_again()
        return {VOTE: self.vote} if VOTE else {"vote_granted": grants}

    def on_install_snapshot(self, request):
        index, term = request["last_included_index"], request["last_included_term"]
        if request["term"] == self.term and index > self.commit and "drops" not in MODE:
            has_it = self.term_at(index) == term
            self.log = self.log[index - self.base:] if has_it else [{"term": term}]
            self.snapshot, self.base, self.commit = json.loads(request["data"]), index, index
            self.store = dict(self.snapshot)
            self.save()
        return {"success": request["term"] == self.term} if "says_yes" in MODE else {}

    def on_heartbeat(self, request):
        if request["term"] == self.term:
            self.apply(min(request["leader_commit"], self.last()))
        return {"success": request["term"] == self.term}

    def on_append_entries(self, request):
        previous, entries = request["prev_log_index"], request["entries"]
        if request["term"] != self.term or self.term_at(previous) != request["prev_log_term"]:
            return {"success": False, "retry_after": self.commit}
        for index, one in enumerate(entries, previous + 1):
            if self.term_at(index) != one["term"]:
                self.log[index - self.base:] = entries[index - previous - 1:]
                self.save()
                break
        self.apply(min(request["leader_commit"], previous + len(entries)))
        return None if "quiet_beats" in MODE and not entries else {"success": True}

    def on_reply(self, reply):
        peer, term, request = self.asked.pop(reply["id"], (None, -1, None))
        if term != self.term:
            return
        grants = reply.get(VOTE) == NUMBER if VOTE else reply.get("vote_granted")
        if self.role == "candidate" and grants:
            self.votes.add(peer)
            if 2 * len(self.votes) > len(PEERS) + 1:
                self.role, self.leader = "leader", ME
                self.match, self.sent = dict.fromkeys(PEERS, 0), dict.fromkeys(PEERS, self.last())
                self.append()
        elif self.role == "leader" and "retry_after" in reply:
            self.sent[peer] = min(reply["retry_after"], self.last())
        elif self.role == "leader" and "last_included_index" in request:
            self.match[peer] = max(self.match[peer], request["last_included_index"])
        elif self.role == "leader" and "entries" in request:
            end = request["prev_log_index"] + len(request["entries"])
            self.match[peer] = max(self.match[peer], end)
            stored = sorted([*self.match.values(), self.last()])[len(PEERS) // 2]
            if self.term_at(stored) == self.term:
                self.apply(stored)

    def on_message(self, link, message):
        if "status" in message:
            return self.send(link, leader=self.leader)
        if "key" in message and self.role != "leader":
            return self.send(link, status="not_leader")
        if "key" in message:
            self.waiting[self.last() + 1] = link
            return self.append(**message)
        self.see(message["term"])
        call = message["type"]
        if call.endswith("_reply"):
            return self.on_reply(message)
        if call != "request_vote" and message["term"] == self.term:
            self.role, self.leader = "follower", message.get("leader_id", self.leader)
            self.wait_again()
        if (reply := getattr(self, "on_" + call)(message)) is not None:
            self.send(link, id=message["id"], type=call + "_reply", term=self.term, **reply)

    def on_readable(self, link):
        try:
            data = link.recv(1 << 20)
        except OSError:
            data = b""
        if not data:
            return self.close(link)
        *lines, self.unread[link] = (self.unread[link] + data).split(b"\n")
        for line in lines:
            self.on_message(link, json.loads(line))

    def on_time(self):
        if "snapshots" in MODE and now() >= self.compacts_at and self.commit > self.base:
            self.log, self.base = self.log[self.commit - self.base:], self.commit
            self.snapshot, self.compacts_at = dict(self.store), now() + 0.25
            self.save()
        if self.role == "leader" and now() >= self.beat:
            self.beat = now() + 0.05
            for peer in PEERS:
                self.replicate(peer)
        if self.role != "leader" and now() >= self.deadline:
            self.role, self.leader, self.votes = "candidate", "", {ME}
            self.term, self.vote = self.term + 1, NUMBER
            self.save()
            self.wait_again()
            for peer in PEERS:
                self.ask(peer, "request_vote", candidate_id=NUMBER, last_log_index=self.last(),
                         last_log_term=self.term_at(self.last()))

    def serve(self):
        listeners = [socket.create_server(("", port), backlog=128) for port in (7001, 7000)]
        while True:
            wait = max(0, (self.beat if self.role == "leader" else self.deadline) - now())
            for link in select.select([*listeners, *self.unread], [], [], wait)[0]:
                if link in listeners:
                    self.adopt(link.accept()[0])
                elif link in self.unread:
                    self.on_readable(link)
            self.on_time()


Node().serve()
