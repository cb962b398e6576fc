# SPDX-License-Identifier: Apache-2.0
"""The client driver of raft_server. node/protocol/protocol.h describes the messages.

Every server answers reads, but only the leader takes writes. Like a client library, the driver
may retry a write whose answer is late, and relies on its session to have it executed once.
"""
import asyncio
import contextlib
import itertools
import json
import os

from server_driver import (IMPOSSIBLE, NO_EFFECT, NOTHING_TO_CHANGE, TROUBLE, UNKNOWN, Driver,
                           Failure, Replica, connect, serve, spawn)

PORT = 7001
LONGEST_VALUE = 1 << 20
RETRY_AFTER = 0.06  # seconds
MAX_RETRIES = 2
# After any other error, the command may still take effect.
DEFINITE = {"not_leader", "transferring", "overloaded", "unconfirmed", "expired", "malformed"}
REFUSALS = {"no_change": NOTHING_TO_CHANGE, "invalid": IMPOSSIBLE}


class RaftServer(Driver):
    def __init__(self, init):
        super().__init__(init)
        self.connecting = asyncio.Lock()
        self.writer = None
        self.waiting = {}  # futures, by the number of their request
        self.numbers = itertools.count(1)
        # The sessions of this node's earlier drivers are still in the store.
        self.session_prefix = f"{self.name}.{os.urandom(6).hex()}"
        self.idle_sessions = []
        self.seen_index = 0
        self.members = {}

    async def exchange(self, number, message, retries=0):
        """Returns the first answer, and whether the message was sent more than once."""
        async with self.connecting:
            if self.writer is None:
                reader, self.writer = await connect(self.address, PORT)
                spawn(self.receive(reader))
        frame = json.dumps(message).encode()
        answer = self.waiting[number] = asyncio.get_running_loop().create_future()
        try:
            for attempt in range(retries + 1):
                self.writer.write(len(frame).to_bytes(4, "little") + frame)
                await asyncio.wait([answer], timeout=RETRY_AFTER if attempt < retries else None)
                if answer.done():
                    return answer.result(), attempt > 0
        finally:
            del self.waiting[number]

    async def receive(self, reader):
        with contextlib.suppress(*TROUBLE):
            while True:
                length = int.from_bytes(await reader.readexactly(4), "little")
                answer = json.loads(await reader.readexactly(length))
                future = self.waiting.get(answer.get("request", answer.get("id")))
                if future is not None and not future.done():
                    future.set_result(answer)
        self.writer.close()
        self.writer = None
        for future in self.waiting.values():
            if not future.done():
                future.set_exception(Failure(UNKNOWN, "the connection has broken"))

    async def operate(self, op, key, **texts):
        """A session has one request at a time, so one that gets no answer is not used again."""
        if any(len(text.encode()) > LONGEST_VALUE for text in texts.values()):
            raise Failure(IMPOSSIBLE, "a value is longer than 1 MiB")
        number = next(self.numbers)
        idle = self.idle_sessions
        session = idle.pop() if idle else f"{self.session_prefix}.{number}"
        # A retry makes a late refusal indefinite, which would hide a false one. So only every
        # other write is retried.
        retries = MAX_RETRIES if op != "get" and number % 2 else 0
        reply, repeated = await self.exchange(number, {
            "type": "request", "client": session, "request": number, "since": self.seen_index,
            "op": op, "key": key, **texts}, retries)
        idle.append(session)
        self.seen_index = max(self.seen_index, reply.get("log_index", 0))
        if reply["outcome"] != "ok":
            # The refusal of one copy says nothing about another.
            definite = reply["error"] in DEFINITE and not repeated
            raise Failure(NO_EFFECT if definite else UNKNOWN, reply["error"])
        return reply

    async def control(self, request, **fields):
        number = next(self.numbers)
        answer, _ = await self.exchange(number, {"type": request, "id": number, **fields})
        if answer.get("outcome") == "refused":
            raise Failure(REFUSALS.get(answer["reason"], NO_EFFECT), answer["reason"])
        return answer

    async def read(self, key):
        return (await self.operate("get", key))["value"] or None  # an absent key is empty

    async def write(self, key, value):
        await self.operate("put", key, value=value)

    async def cas(self, key, old, new):
        return (await self.operate("cas", key, expected=old or "", value=new))["swapped"]

    async def append(self, key, value):
        await self.operate("append", key, value=value)

    async def add(self, key, element):
        await self.append(key, element + "\n")

    async def read_set(self, key):
        return (await self.read(key) or "").splitlines()

    async def status(self):
        status = await self.control("status_request")
        self.seen_index = max(self.seen_index, status["applied_index"])
        # squall takes a change for done when it sees the new members, so they must be committed.
        if status["configuration_index"] <= status["commit_index"] and "old_voters" not in status:
            self.members = {"voters": status["voters"], "learners": status["learners"]}
        return {"leader": status["leader"], "term": status["term"], **self.members}

    async def replica(self, position):
        status = await self.control("status_request")
        return Replica(status["applied_index"], status["state_digest"])

    async def change_members(self, voters, learners, remove):
        await self.control("change_members", voters=voters, learners=learners, remove=remove)

    async def transfer(self, to):
        await self.control("transfer_leadership", target=to)


if __name__ == "__main__":
    serve(RaftServer)
