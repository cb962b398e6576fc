# SPDX-License-Identifier: Apache-2.0
"""A client for the text protocol of NATS that never sends a message twice."""
import asyncio
import contextlib
import itertools
import json
from collections.abc import AsyncIterator
from typing import NamedTuple

from server_driver import NO_EFFECT, TROUBLE, UNKNOWN, Failure, Json, connect, spawn

ELECTIONS = b"$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.*"


def error_of(answer: Json) -> int | None:
    return int(answer["error"].get("err_code", 0)) if "error" in answer else None


def succeeded(answer: Json) -> Json:
    if "error" in answer:
        raise Failure(UNKNOWN, answer["error"].get("description", "an error without a text"))
    return answer


class Message(NamedTuple):
    subject: str
    reply: str
    headers: bytes
    payload: bytes


class Subscription:
    def __init__(self, subject: str) -> None:
        self.subject = subject
        self.messages: asyncio.Queue[Message | None] = asyncio.Queue()

    async def next(self) -> Message:
        message = await self.messages.get()
        if message is None:
            raise Failure(UNKNOWN, "the connection ended")
        return message


class Client:
    """Requests and replies on one connection, which is reopened after it has ended."""

    def __init__(self, address: str, inbox: str) -> None:
        self.address, self.inbox = address, inbox
        self.writer: asyncio.StreamWriter | None = None
        self.connecting = asyncio.Lock()
        self.numbers = itertools.count(2)  # the subscription 0 gets ELECTIONS, and 1 the replies
        self.may_have_new_leader = True  # the driver clears it
        self.waiting: dict[str, asyncio.Future[Message]] = {}
        self.subscriptions: dict[int, Subscription] = {}

    async def connection(self) -> asyncio.StreamWriter:
        async with self.connecting:
            if self.writer is None:
                reader, self.writer = await connect(self.address, 4222)
                self.writer.write(b'CONNECT {"verbose":false,"headers":true,"no_responders":true,'
                                  b'"protocol":1}\r\nSUB %s 0\r\nSUB %s.* 1\r\n'
                                  % (ELECTIONS, self.inbox.encode()))
                spawn(self.receive(reader, self.writer))
            return self.writer

    async def receive(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while True:
                verb, *words = (await reader.readuntil(b"\r\n")).split()
                if verb == b"PING":
                    writer.write(b"PONG\r\n")
                elif verb in (b"MSG", b"HMSG"):
                    content = (await reader.readexactly(int(words.pop()) + 2))[:-2]
                    split = int(words.pop()) if verb == b"HMSG" else 0
                    subject, number, *reply_to = (word.decode(errors="replace") for word in words)
                    self.dispatch(int(number), Message(subject, "".join(reply_to),
                                                       content[:split], content[split:]))
        except TROUBLE:
            writer.close()
            self.writer = None
            self.may_have_new_leader = True
            for reply in self.waiting.values():
                if not reply.done():
                    reply.set_exception(Failure(UNKNOWN, "the connection ended"))
            for subscription in self.subscriptions.values():
                subscription.messages.put_nowait(None)

    def dispatch(self, number: int, message: Message) -> None:
        if number == 0:
            self.may_have_new_leader = True
        elif subscription := self.subscriptions.get(number):
            subscription.messages.put_nowait(message)
        elif (reply := self.waiting.get(message.subject)) and not reply.done():
            reply.set_result(message)

    @contextlib.asynccontextmanager
    async def subscription(self) -> AsyncIterator[Subscription]:
        """Listens to a new subject. The server deletes a consumer to which nobody listens."""
        writer = await self.connection()
        number = next(self.numbers)
        subscription = self.subscriptions[number] = Subscription(f"{self.inbox}.push.{number}")
        try:
            writer.write(f"SUB {subscription.subject} {number}\r\n".encode())
            yield subscription
        finally:
            del self.subscriptions[number]
            if not writer.is_closing():
                writer.write(b"UNSUB %d\r\n" % number)

    async def send(self, subject: str, reply_to: str, body: str) -> None:
        writer = await self.connection()
        writer.write(f"PUB {subject} {reply_to} {len(body.encode())}\r\n{body}\r\n".encode())

    async def request(self, subject: str, body: str = "", header: str = "") -> Message:
        writer = await self.connection()
        inbox = f"{self.inbox}.{next(self.numbers)}"
        head = f"NATS/1.0\r\n{header}\r\n\r\n" if header else ""
        size = len(head) + len(body.encode())
        sizes = f"{len(head)} {size}" if header else size
        verb = "HPUB" if header else "PUB"
        reply = self.waiting[inbox] = asyncio.get_running_loop().create_future()
        try:
            writer.write(f"{verb} {subject} {inbox} {sizes}\r\n{head}{body}\r\n".encode())
            message: Message = await reply
        finally:
            del self.waiting[inbox]
        if message.headers.startswith(b"NATS/1.0 503"):  # nobody was there to get the request
            raise Failure(NO_EFFECT, "no responders")
        return message

    async def call(self, subject: str, body: str = "", header: str = "") -> Json:
        answer: Json = json.loads((await self.request(subject, body, header)).payload.decode())
        return answer
