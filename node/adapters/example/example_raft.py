# SPDX-License-Identifier: Apache-2.0
"""A key-value store on Figure 2 of the Raft paper, as a first implementation might have it.

It has no snapshots and no membership changes, and reads go through the log. It knows nothing of
squall. With BUG=longer_log_wins, a voter compares only the lengths of two logs.
"""
import asyncio
import itertools
import json
import os
import random
import zlib
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any

Message = dict[str, Any]
Call = Callable[[str, str, Message], Awaitable[Message]]  # peer, method, request

HEARTBEAT = 0.05
ELECTION_TIMEOUT = (0.2, 0.4)
MAX_ENTRIES = 50  # in one append
MAX_BYTES = 500_000  # of their commands, since gRPC limits the size of a message


def batch_of(entries: list[Message]) -> list[Message]:
    """The first entries that fit in one append, and at least one."""
    sizes = itertools.accumulate(len(entry["command"]) for entry in entries)
    return entries[:max(1, sum(size <= MAX_BYTES for size in sizes))]


class Storage:
    """The term, the vote and the log, in a journal. A line is a checksum and a JSON record."""

    def __init__(self) -> None:
        self.term = 0
        self.vote = ""
        self.log: list[Message] = [{"term": 0, "command": ""}]
        self.file = open("journal", "a+b", buffering=0)
        self.file.seek(0)
        whole = 0
        lines = self.file.read().split(b"\n")[:-1]
        for number, line in enumerate(lines, 1):
            checksum, _, record = line.partition(b" ")
            if checksum != b"%08x" % zlib.crc32(record):
                if number == len(lines):
                    break  # a power loss has torn it
                print("the journal is damaged in line", number, flush=True)
                os._exit(1)
            self.replay(json.loads(record))
            whole += len(line) + 1
        self.file.truncate(whole)
        # After a failed sync, a record may be in the page cache alone, and marked as clean.
        with open(self.file.name, "r+b") as again:
            again.write(b"".join(line + b"\n" for line in lines)[:whole])
        os.fsync(self.file.fileno())
        os.fsync(os.open(".", os.O_RDONLY))

    def replay(self, record: Message) -> None:
        self.term, self.vote = record["term"], record["vote"]
        self.log[record["at"]:] = record["entries"]

    def save(self, term: int, vote: str, at: int, entries: list[Message]) -> None:
        record = {"term": term, "vote": vote, "at": at, "entries": entries}
        text = json.dumps(record).encode()
        unwritten = b"%08x %s\n" % (zlib.crc32(text), text)
        try:
            while unwritten:
                unwritten = unwritten[self.file.write(unwritten):]
            os.fsync(self.file.fileno())
        except OSError as error:
            print("cannot write the journal:", error, flush=True)
            os._exit(1)
        self.replay(record)

    def set_term(self, term: int, vote: str) -> None:
        self.save(term, vote, len(self.log), [])

    def put_entries(self, at: int, entries: list[Message]) -> None:
        self.save(self.term, self.vote, at, entries)


class Raft:
    def __init__(self, name: str, peers: list[str], call: Call) -> None:
        self.name, self.peers, self.call = name, peers, call
        self.disk = Storage()
        self.log = self.disk.log
        self.role = "follower"
        self.commit_index = 0
        self.store: dict[str, str] = {}
        self.match_index: dict[str, int] = {}
        self.waiting: dict[int, asyncio.Future[Message]] = {}  # clients, by their entry's index
        self.has_news = {peer: asyncio.Event() for peer in peers}
        self.has_heard = asyncio.Event()
        self.tasks: set[asyncio.Task[None]] = set()

    def start(self, work: Coroutine[None, None, None]) -> None:
        task = asyncio.create_task(work)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    async def run(self) -> None:
        while True:
            self.has_heard.clear()
            try:
                await asyncio.wait_for(self.has_heard.wait(), random.uniform(*ELECTION_TIMEOUT))
            except asyncio.TimeoutError:
                if self.role != "leader":
                    self.start(self.campaign())

    def see_term(self, term: int) -> None:
        if term <= self.disk.term:
            return
        self.disk.set_term(term, "")
        self.role = "follower"
        while self.waiting:
            self.answer(min(self.waiting), {"error": "lost the leadership"})

    async def ask(self, peer: str, method: str, request: Message) -> Message:
        """Empty without a reply."""
        try:
            reply = await asyncio.wait_for(self.call(peer, method, request), ELECTION_TIMEOUT[1])
        except (OSError, EOFError, asyncio.TimeoutError):
            return {}
        self.see_term(reply["term"])
        return reply

    async def campaign(self) -> None:
        self.role = "candidate"
        self.disk.set_term(term := self.disk.term + 1, self.name)
        request = {"term": term, "candidate": self.name, "last_log_index": len(self.log) - 1,
                   "last_log_term": self.log[-1]["term"]}
        replies = asyncio.as_completed([self.ask(peer, "RequestVote", request)
                                        for peer in self.peers])
        votes = 1
        self.lead_if_elected(term, votes)
        for reply in replies:
            votes += (await reply).get("granted", False)
            self.lead_if_elected(term, votes)

    def lead_if_elected(self, term: int, votes: int) -> None:
        if (self.role, self.disk.term) != ("candidate", term) or 2 * votes <= len(self.peers) + 1:
            return
        print("leads term", term, flush=True)
        self.role = "leader"
        self.match_index = dict.fromkeys(self.peers, 0)
        for peer in self.peers:
            self.start(self.replicate(peer, term, len(self.log) - 1))
        self.append("")

    def request_vote(self, request: Message) -> Message:
        self.see_term(request["term"])
        theirs = request["last_log_term"], request["last_log_index"]
        own = self.log[-1]["term"], len(self.log) - 1
        is_up_to_date = theirs >= own
        if os.environ.get("BUG") == "longer_log_wins":
            is_up_to_date = theirs[1] >= own[1]
        granted = (request["term"] == self.disk.term and is_up_to_date
                   and self.disk.vote in ("", request["candidate"]))
        if granted:
            self.disk.set_term(self.disk.term, request["candidate"])
            self.has_heard.set()
        return {"term": self.disk.term, "granted": granted}

    async def replicate(self, peer: str, term: int, previous: int) -> None:
        while self.disk.term == term:
            self.has_news[peer].clear()
            entries = batch_of(self.log[previous + 1:previous + 1 + MAX_ENTRIES])
            reply = await self.ask(peer, "AppendEntries", {
                "term": term, "leader": self.name, "prev_index": previous,
                "prev_term": self.log[previous]["term"], "entries": entries,
                "leader_commit": self.commit_index})
            if not reply or self.disk.term != term:
                await asyncio.sleep(HEARTBEAT)
            elif not reply["success"]:
                previous = reply["retry_after"]
            else:
                previous = self.match_index[peer] = previous + len(entries)
                self.commit_own_term()
                if previous == len(self.log) - 1:
                    loop = asyncio.get_running_loop()
                    timer = loop.call_later(HEARTBEAT, self.has_news[peer].set)
                    await self.has_news[peer].wait()
                    timer.cancel()

    def append_entries(self, request: Message) -> Message:
        self.see_term(request["term"])
        previous, entries = request["prev_index"], request["entries"]
        reply = {"term": self.disk.term, "success": False, "retry_after": 0}
        if request["term"] < self.disk.term:
            return reply
        self.role = "follower"
        self.has_heard.set()
        if previous >= len(self.log):
            return {**reply, "retry_after": len(self.log) - 1}
        if self.log[previous]["term"] != request["prev_term"]:
            terms = [entry["term"] for entry in self.log]
            return {**reply, "retry_after": terms.index(terms[previous]) - 1}
        for index, entry in enumerate(entries, previous + 1):
            if index == len(self.log) or self.log[index]["term"] != entry["term"]:
                self.disk.put_entries(index, entries[index - previous - 1:])
                break
        self.commit(min(request["leader_commit"], previous + len(entries)))
        return {**reply, "success": True}

    def append(self, command: str) -> None:
        self.disk.put_entries(len(self.log), [{"term": self.disk.term, "command": command}])
        self.commit_own_term()
        for news in self.has_news.values():
            news.set()

    def commit_own_term(self) -> None:
        index = sorted([*self.match_index.values(), len(self.log) - 1])[len(self.peers) // 2]
        if self.log[index]["term"] == self.disk.term:
            self.commit(index)

    def commit(self, index: int) -> None:
        while self.commit_index < index:
            self.commit_index += 1
            if command := self.log[self.commit_index]["command"]:
                self.answer(self.commit_index, self.apply(json.loads(command)))

    def apply(self, command: Message) -> Message:
        value = self.store.get(command["key"], "")
        if command["method"] == "Get":
            return {"value": value}
        if command["method"] == "Swap" and value != command["expected"]:
            return {"error": "mismatch"}
        self.store[command["key"]] = command["value"]
        return {}

    def answer(self, index: int, reply: Message) -> None:
        client = self.waiting.pop(index, None)
        if client is not None and not client.cancelled():
            client.set_result(reply)

    async def handle(self, method: str, request: Message) -> Message:
        if method == "RequestVote":
            return self.request_vote(request)
        if method == "AppendEntries":
            return self.append_entries(request)
        if self.role != "leader":
            return {"error": "not the leader"}
        client = self.waiting[len(self.log)] = asyncio.get_running_loop().create_future()
        self.append(json.dumps({"method": method, **request}))
        reply: Message = await client
        return reply
