# SPDX-License-Identifier: Apache-2.0
"""Raft as in Figure 2 of the paper, with a key-value store, on Maelstrom's protocol."""
import json
import os
import random
import select
import time

OUT = open(1, "w", closefd=False)  # With python -u, sys.stdout would ignore a short write.
virtual_time = None  # in seconds, once the simulator has sent a step


def now():
    return time.monotonic() if virtual_time is None else virtual_time


class Raft:
    def __init__(self, init):
        self.name, self.nodes = init["node_id"], init["node_ids"]
        self.peers = [node for node in self.nodes if node != self.name]
        self.settings = init.get("squall", {})  # Maelstrom itself sends none
        self.term, self.voted_for, self.log = 0, None, [{"term": 0}]
        self.commit_index, self.store = 0, {}
        self.role, self.leader, self.reported = "follower", None, None
        self.votes, self.next_index, self.match_index, self.waiting = set(), {}, {}, {}
        self.journal = open(f"{self.name}.journal", "a+b")
        self.recover()
        self.reset_timer()

    def recover(self):
        self.journal.seek(0)
        lines = [line for line in self.journal if line.endswith(b"\n")]
        self.journal.truncate(sum(map(len, lines)))  # a crash may have torn the last line
        for line in lines:
            self.term, self.voted_for, first, entries = json.loads(line)
            self.log[first:] = entries

    def persist(self, first=None):
        """Makes term, vote and the entries from index `first` on durable."""
        first = first or len(self.log)
        record = [self.term, self.voted_for, first, self.log[first:]]
        self.journal.write(json.dumps(record).encode() + b"\n")
        self.journal.flush()
        os.fdatasync(self.journal)

    def send(self, dest, **body):
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), file=OUT, flush=True)

    def reply(self, request, **body):
        self.send(request["src"], in_reply_to=request["msg_id"], **body)

    def report(self, **body):
        if self.settings:
            self.send("squall", **body)

    def become(self, role, leader):
        self.role, self.leader = role, leader
        if self.reported != (role, leader, self.term):
            self.reported = (role, leader, self.term)
            self.report(type="role", role=role, term=self.term, leader=leader)

    def reset_timer(self):
        least = self.settings.get("election_timeout_min_us", 300_000)
        most = self.settings.get("election_timeout_max_us", 600_000)
        self.deadline = now() + random.uniform(least, most) / 1e6

    def is_quorum(self, count):
        return 2 * count > len(self.nodes)

    def last_position(self):
        return [self.log[-1]["term"], len(self.log) - 1]

    def on_timer(self):
        if self.role == "leader":
            return self.replicate_to_all()
        self.term, self.voted_for, self.votes = self.term + 1, self.name, set()
        self.persist()
        self.become("candidate", None)
        self.reset_timer()
        for peer in self.peers:
            self.send(peer, type="request_vote", term=self.term, last=self.last_position())
        self.count_vote(self.name)

    def on_message(self, m):
        if m["type"] in ("read", "write", "cas"):
            return self.on_client(m)
        if m["term"] > self.term:
            if self.role == "leader":
                self.reset_timer()
            self.term, self.voted_for = m["term"], None
            self.persist()
            self.become("follower", None)
        if m["term"] == self.term:
            getattr(self, "on_" + m["type"])(m)
        elif not m["type"].endswith("_reply"):
            self.send(m["src"], type=m["type"] + "_reply", term=self.term)

    def on_request_vote(self, m):
        granted = self.voted_for in (None, m["src"]) and m["last"] >= self.last_position()
        if granted:
            self.voted_for = m["src"]
            self.persist()
            self.reset_timer()
        self.send(m["src"], type="request_vote_reply", term=self.term, granted=granted)

    def on_request_vote_reply(self, m):
        if self.role == "candidate" and m.get("granted"):
            self.count_vote(m["src"])

    def count_vote(self, voter):
        self.votes.add(voter)
        if self.is_quorum(len(self.votes)):
            self.become("leader", self.name)
            self.next_index = dict.fromkeys(self.peers, len(self.log))
            self.match_index = dict.fromkeys(self.peers, 0)
            if self.settings.get("noop_on_election"):
                return self.propose(None)
            self.replicate_to_all()

    def on_client(self, request):
        if self.role != "leader":
            return self.reply(request, type="error", code=11, text="not the leader")
        self.waiting[len(self.log), self.term] = request
        if self.settings:
            self.reply(request, type="accepted", log_index=len(self.log))
        self.propose(request)

    def propose(self, request):
        self.log.append({"term": self.term, "request": request})
        self.persist(len(self.log) - 1)
        self.replicate_to_all()
        self.commit_if_replicated(len(self.log) - 1)

    def replicate_to_all(self):
        self.deadline = now() + self.settings.get("heartbeat_interval_us", 1e5) / 1e6
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer):
        first, self.next_index[peer] = self.next_index[peer], len(self.log)
        self.send(peer, type="append_entries", term=self.term, commit=self.commit_index,
                  prev=first - 1, prev_term=self.log[first - 1]["term"], entries=self.log[first:])

    def on_append_entries(self, m):
        self.become("follower", m["src"])
        self.reset_timer()
        if m["prev"] >= len(self.log) or self.log[m["prev"]]["term"] != m["prev_term"]:
            retry = len(self.log) if m["prev"] >= len(self.log) else self.commit_index + 1
            return self.send(m["src"], type="append_entries_reply", term=self.term, retry=retry)
        for index, entry in enumerate(m["entries"], m["prev"] + 1):
            if index == len(self.log) or self.log[index]["term"] != entry["term"]:
                self.log[index:] = m["entries"][index - m["prev"] - 1:]
                self.persist(index)
                break
        match = m["prev"] + len(m["entries"])
        self.commit(min(m["commit"], match))
        self.send(m["src"], type="append_entries_reply", term=self.term, match=match)

    def on_append_entries_reply(self, m):
        if self.role == "leader" and "match" in m:
            self.match_index[m["src"]] = max(self.match_index[m["src"]], m["match"])
            self.commit_if_replicated(m["match"])
        elif self.role == "leader" and "retry" in m:
            self.next_index[m["src"]] = max(m["retry"], self.match_index[m["src"]] + 1)
            self.replicate(m["src"])

    def commit_if_replicated(self, index):
        copies = 1 + sum(match >= index for match in self.match_index.values())
        if self.is_quorum(copies) and self.log[index]["term"] == self.term:
            self.commit(index)

    def commit(self, up_to):
        for index in range(self.commit_index + 1, up_to + 1):
            self.commit_index, entry = index, self.log[index]
            self.report(type="applied", log_index=index, term=entry["term"], entry=entry["request"])
            result = entry["request"] and self.execute(entry["request"])
            if request := self.waiting.pop((index, entry["term"]), None):
                self.reply(request, **result, **({"log_index": index} if self.settings else {}))

    def execute(self, op):
        if op["type"] != "write" and op["key"] not in self.store:
            return {"type": "error", "code": 20}
        if op["type"] == "read":
            return {"type": "read_ok", "value": self.store[op["key"]]}
        if op["type"] == "cas" and self.store[op["key"]] != op["from"]:
            return {"type": "error", "code": 22}
        self.store[op["key"]] = op["to" if op["type"] == "cas" else "value"]
        return {"type": op["type"] + "_ok"}


def deliver(node_class, node, whole):
    """Returns the node, which `init` creates."""
    global virtual_time
    m = dict(whole["body"], src=whole["src"])
    if m["type"] == "step":
        virtual_time = m["now_us"] / 1e6
        for message in m["messages"]:
            node = deliver(node_class, node, message)
        if now() >= node.deadline:
            node.on_timer()
        node.send("squall", type="step_ok", wake_us=int(node.deadline * 1e6) + 1)
    elif m["type"] == "init":
        random.seed(os.environ.get("SQUALL_SEED"))
        node = node_class(m)
        node.reply(m, type="init_ok")
    elif node:
        node.on_message(m)
    return node


def serve(node_class, node=None, unread=b""):
    while True:
        has_timer = node and virtual_time is None
        if select.select([0], [], [], max(0, node.deadline - now()) if has_timer else None)[0]:
            *lines, unread = (unread + (os.read(0, 1 << 16) or exit())).split(b"\n")
            for line in lines:
                node = deliver(node_class, node, json.loads(line))
        if has_timer and now() >= node.deadline:
            node.on_timer()


if __name__ == "__main__":
    serve(Raft)
