# SPDX-License-Identifier: Apache-2.0
"""What the client drivers of the shipped servers share: the JSON lines, and a small HTTP client.

A driver that uses a client library must turn its retries off. Libraries reconnect and resend by
themselves, and then nobody knows whether a failed request had an effect.
"""
import asyncio
import contextlib
import gc
import json
import os
import sys
import time
import zlib
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Iterable
from typing import Any, NamedTuple

Json = dict[str, Any]
Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]
Step = list[Any]  # of a transaction: ["r", key, list or None] or ["append", key, element]

NOT_SUPPORTED, NO_EFFECT, IMPOSSIBLE, UNKNOWN, NOTHING_TO_CHANGE, MISMATCH = 10, 11, 12, 13, 21, 22
NO_SUCH_KEY, CONFLICT = 20, 30
LONGEST_LINE = 1 << 26
READ_BYTES = 1 << 15
STREAM_BUFFER = 4096  # bytes; a small one lets the server notice a slow reader
CHUNKED = b"\r\ntransfer-encoding: chunked"
PATIENCE_SECONDS = 30  # squall's clients time out by themselves; this only frees the connection
STATUS_SECONDS = 1
ABANDONED_SECONDS = 10  # a watcher that has not polled for this long has moved to another node


class Failure(Exception):
    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.code = code


# Raised when a server is down, slow or partitioned. Any other exception is a driver bug.
TROUBLE = (Failure, OSError, EOFError, asyncio.TimeoutError)


class Compacted(Exception):
    """The server no longer has the revision at which a watch would continue."""

    def __init__(self, first_available: int) -> None:
        super().__init__(f"the revisions before {first_available} are compacted")
        self.first_available = first_available


class Progress(NamedTuple):
    """The server's promise that a watch has delivered all changes up to this revision."""
    revision: int


# Of one key: each revision with its value, which is None for a delete.
Changes = AsyncGenerator[tuple[int, str | None] | Progress, None]


class Replica(NamedTuple):
    """The local copy. Replicas at the same position must have the same digest."""
    position: int
    digest: str
    from_files: bool = False  # squall then ignores it after it has damaged those files


def digest_of(records: Iterable[object], unit: str) -> str:
    """Hashes records in their order. The count helps a reader to see what differs."""
    texts = [repr(record) for record in records]
    content = str(texts).encode()
    return f"{len(texts)} {unit}, hash {zlib.crc32(content):08x}{zlib.adler32(content) >> 16:04x}"


class Grant(NamedTuple):
    """A lock that the server has granted."""
    token: int
    lease: str | None = None  # comes back in later requests, perhaps at another node's driver
    ttl_ms: int | None = None  # if the server has granted another time than was asked for


class Hold(NamedTuple):
    """A lock that a client believes to hold."""
    key: str
    owner: str
    token: int
    lease: str | None


class Delivery(NamedTuple):
    """A message of a queue."""
    value: str
    receipt: str  # comes back to this node's driver in `ack`
    position: int | None = None
    first: bool = False  # the server says that this is no redelivery


class Driver:
    """Talks to the server of one node. A subclass overrides the requests that it serves."""

    def __init__(self, init: Json) -> None:
        self.name: str = init["node_id"]
        self.address: str = init["address"]
        self.addresses: dict[str, str] = init["addresses"]

    async def read(self, key: str) -> str | None:
        raise Failure(NOT_SUPPORTED, "read")

    async def write(self, key: str, value: str) -> None:
        raise Failure(NOT_SUPPORTED, "write")

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        raise Failure(NOT_SUPPORTED, "cas")

    async def append(self, key: str, value: str) -> None:
        while True:
            old = await harmless(self.read(key))
            if await self.cas(key, old, (old or "") + value):
                return

    async def delete(self, key: str) -> int | None:
        """The revision of the delete, or None if the key was absent."""
        raise Failure(NOT_SUPPORTED, "delete")

    async def add(self, key: str, element: str) -> None:
        raise Failure(NOT_SUPPORTED, "add")

    async def read_set(self, key: str) -> list[str]:
        """An element that the server has twice is listed twice."""
        raise Failure(NOT_SUPPORTED, "read_set")

    async def txn(self, steps: list[Step]) -> list[Step] | None:
        """The steps with the lists that were read, or None if a conflict has aborted them."""
        raise Failure(NOT_SUPPORTED, "txn")

    async def acquire(self, key: str, owner: str, ttl_ms: int) -> Grant | None:
        """None if the lock is held."""
        raise Failure(NOT_SUPPORTED, "acquire")

    async def renew(self, hold: Hold, ttl_ms: int) -> bool:
        """False if the lease has ended, as with release and fenced_write."""
        raise Failure(NOT_SUPPORTED, "renew")

    async def release(self, hold: Hold) -> bool:
        raise Failure(NOT_SUPPORTED, "release")

    async def fenced_write(self, hold: Hold, value: str) -> bool:
        raise Failure(NOT_SUPPORTED, "fenced_write")

    def watch(self, key: str, after: int) -> Changes:
        """An asynchronous generator of the changes after a revision, as they arrive. It ends or
        raises when the stream breaks, and cleans up in a `finally`."""
        raise Failure(NOT_SUPPORTED, "watch")

    def watch_with_progress(self, key: str, after: int, wanted: asyncio.Event) -> Changes:
        """Like `watch`. Whenever `wanted` is set, it clears it and requests progress."""
        return self.watch(key, after)

    async def create_queue(self, key: str, ttl_ms: int) -> None:
        """Succeeds if the queue exists. A delivery without an ack must return after `ttl_ms`."""
        raise Failure(NOT_SUPPORTED, "create_queue")

    async def publish(self, key: str, message_id: str, value: str) -> int | None:
        """The message's position, from 1, if the server has positions."""
        raise Failure(NOT_SUPPORTED, "publish")

    async def fetch(self, key: str, count: int, ttl_ms: int) -> list[Delivery]:
        """Up to `count` messages. It does not wait for new ones."""
        raise Failure(NOT_SUPPORTED, "fetch")

    async def ack(self, key: str, receipts: list[str]) -> bool:
        """Whether the server has confirmed all of them."""
        raise Failure(NOT_SUPPORTED, "ack")

    async def administer(self, key: str, request: Json) -> None:
        """The request has the `change`, and its `position`, `count` or `peer`."""
        raise Failure(NOT_SUPPORTED, request["change"])

    async def inspect_queue(self, key: str) -> tuple[list[str], str]:
        """The members and a digest of the local replica. No members: this node has none."""
        raise Failure(NOT_SUPPORTED, "inspect_queue")

    def forget_status(self) -> None:
        """A condition is about to read the next status, so that must come from no cache."""

    async def status(self) -> Json:
        raise Failure(NOT_SUPPORTED, "status")

    async def replica(self, position: int | None) -> Replica:
        """Reads only the local copy: at `position` if the server keeps old versions, or else at
        its present position."""
        raise Failure(NOT_SUPPORTED, "replica")

    async def action(self, name: str) -> None:
        """A maintenance action that the kind file declares as a `request`."""
        raise Failure(NOT_SUPPORTED, name)

    async def change_members(self, voters: list[str], learners: list[str],
                             remove: list[str]) -> None:
        raise Failure(NOT_SUPPORTED, "change_members")

    async def transfer(self, to: str) -> None:
        raise Failure(NOT_SUPPORTED, "transfer")


def run_steps(steps: list[Step], lists: dict[str, list[str]]) -> list[Step]:
    """Runs a transaction on `lists`, which it changes. Returns the steps with what they read."""
    done = []
    for verb, key, element in steps:
        if verb == "append":
            lists.setdefault(key, []).append(element)
        done.append([verb, key, element if verb == "append" else list(lists.get(key, []))])
    return done


async def harmless(request: Awaitable[Any]) -> Any:
    """Awaits a request that changes no value, so that its failure is definite."""
    try:
        return await request
    except TROUBLE as error:
        if isinstance(error, Failure) and error.code == NOT_SUPPORTED:
            raise
        raise Failure(NO_EFFECT, describe(error)) from error


def describe(error: Exception) -> str:
    return str(error) or type(error).__name__


def choice(variable: str, *values: str) -> str:
    """An option from the environment. The first value is the default."""
    value = os.environ.get(variable, values[0])
    if value not in values:
        sys.exit(f"{variable} is '{value}', but must be one of: {', '.join(values)}")
    return value


def limit_reads(transport: asyncio.BaseTransport) -> None:
    """asyncio allocates 256 KB for each read, for which malloc maps and unmaps memory."""
    vars(transport)["max_size"] = READ_BYTES


async def connect(address: str, port: int, buffer: int = LONGEST_LINE) -> Connection:
    connection: Connection = await harmless(asyncio.open_connection(address, port, limit=buffer))
    limit_reads(connection[1].transport)
    return connection


class Http:
    """HTTP/1.1 with one connection for each open request. It never sends a request twice."""

    def __init__(self, address: str, port: int) -> None:
        self.address, self.port = address, port
        self.idle: list[Connection] = []

    async def request(self, line: str, body: str = "", headers: str = "") -> tuple[int, bytes]:
        reader, writer = await self.connection()
        try:
            writer.write(self.message(line, body, headers))
            head = (await reader.readuntil(b"\r\n\r\n")).lower()
            answer = await self.content(reader, head)
        except BaseException:
            writer.close()
            raise
        if b"\r\nconnection: close" in head:
            writer.close()
        else:
            self.idle.append((reader, writer))
        return int(head.split(None, 2)[1]), answer

    async def lines(self, line: str, body: str | AsyncIterator[str],
                    headers: str = "") -> AsyncGenerator[bytes, None]:
        """The lines of an answer that may never end, as they arrive. A body in parts is sent
        meanwhile, on a connection with a small buffer."""
        reader, writer = await (self.connection() if isinstance(body, str)
                                else connect(self.address, self.port, STREAM_BUFFER))
        sender = spawn(self.send(writer, line, body, headers))
        try:
            head = (await reader.readuntil(b"\r\n\r\n")).lower()
            rest = b"" if CHUNKED in head else await self.content(reader, head)
            while CHUNKED in head and (chunk := await self.chunk(reader)):
                *whole, rest = (rest + chunk).split(b"\n")
                for one in whole:
                    yield one
            for one in rest.splitlines():
                yield one
        finally:
            sender.cancel()
            writer.close()

    async def send(self, writer: asyncio.StreamWriter, line: str, body: str | AsyncIterator[str],
                   headers: str) -> None:
        if isinstance(body, str):
            writer.write(self.message(line, body, headers))
            return
        # Go's server answers before the end of a request only on a connection that will close.
        writer.write(f"{line} HTTP/1.1\r\nHost: {self.address}\r\n{headers}Connection: close\r\n"
                     "Transfer-Encoding: chunked\r\n\r\n".encode())
        async for part in body:
            if not writer.is_closing():
                writer.write(b"%x\r\n%s\r\n" % (len(part.encode()), part.encode()))
        writer.write(b"0\r\n\r\n")

    def message(self, line: str, body: str, headers: str) -> bytes:
        content = body.encode()
        return (f"{line} HTTP/1.1\r\nHost: {self.address}\r\n{headers}"
                f"Content-Length: {len(content)}\r\n\r\n".encode() + content)

    async def connection(self) -> Connection:
        while self.idle:
            reader, writer = self.idle.pop()
            if not reader.at_eof() and not writer.is_closing():
                return reader, writer
            writer.close()
        return await connect(self.address, self.port)

    @staticmethod
    async def content(reader: asyncio.StreamReader, head: bytes) -> bytes:
        if CHUNKED not in head:
            length = head.partition(b"\r\ncontent-length:")[2].partition(b"\r")[0]
            return await (reader.readexactly(int(length)) if length else reader.read())
        chunks = []
        while chunk := await Http.chunk(reader):
            chunks.append(chunk)
        while await reader.readuntil(b"\r\n") != b"\r\n":  # the trailers
            pass
        return b"".join(chunks)

    @staticmethod
    async def chunk(reader: asyncio.StreamReader) -> bytes:
        size = int(await reader.readuntil(b"\r\n"), 16)
        return (await reader.readexactly(size + 2))[:-2] if size else b""


def event_of(change: tuple[int, str | None] | Progress) -> Json:
    if isinstance(change, Progress):
        return {"revision": change.revision, "progress": True}
    revision, value = change
    if value is None:
        return {"revision": revision, "deleted": True}
    return {"revision": revision, "value": value}


class Stream:
    """The changes that have arrived for one watcher, and that it has not fetched yet."""

    def __init__(self, driver: Driver, request: Json) -> None:
        self.number: int = request["stream"]
        self.events: list[Json] = []
        self.broken: str | None = None  # the reason
        self.compacted: int | None = None
        self.news = asyncio.Event()
        self.wants_progress = asyncio.Event()
        self.wanted_until = time.monotonic()
        changes = driver.watch_with_progress(request["key"], request["after"], self.wants_progress)
        self.task = spawn(self.collect(changes, request.get("pause_ms", 0) / 1000))

    async def collect(self, changes: Changes, pause_seconds: float) -> None:
        try:
            async with contextlib.aclosing(changes):
                async for change in changes:
                    self.events.append(event_of(change))
                    self.news.set()
                    if time.monotonic() > self.wanted_until + ABANDONED_SECONDS:
                        break
                    if pause_seconds:
                        await asyncio.sleep(pause_seconds)
            self.end("the stream has ended")
        except Compacted as error:
            self.compacted = error.first_available
            self.end(describe(error))
        except TROUBLE as error:
            self.end(describe(error))

    def end(self, reason: str) -> None:
        self.broken = reason
        self.news.set()

    def close(self) -> None:
        self.task.cancel()
        self.end("the client has opened another stream")

    async def fetch(self, request: Json) -> Json:
        seconds = request["wait_ms"] / 1000
        self.wanted_until = time.monotonic() + seconds
        if request.get("progress"):
            self.wants_progress.set()
        if not self.events and self.broken is None:
            self.news.clear()
            with contextlib.suppress(asyncio.TimeoutError):
                async with asyncio.timeout(seconds):
                    await self.news.wait()
        events, self.events = self.events, []
        if self.compacted is not None:
            return {"events": events, "compacted": self.compacted}
        if not events and self.broken is not None:
            raise Failure(NO_EFFECT, self.broken)
        return {"events": events}


streams: dict[str, Stream] = {}  # by the name of the client


def stream_of(driver: Driver, client: str, body: Json) -> Stream:
    stream = streams.get(client)
    if stream is not None and body["stream"] < stream.number:  # a delayed link has reordered them
        raise Failure(NO_EFFECT, "the client has opened another stream")
    if stream is None or stream.number != body["stream"]:
        if stream is not None:
            stream.close()
        stream = streams[client] = Stream(driver, body)
    return stream


async def use_lock(driver: Driver, body: Json) -> bool:
    hold = Hold(body["key"], body["owner"], body["token"], body.get("lease"))
    if body["type"] == "renew":
        return await driver.renew(hold, body["ttl_ms"])
    if body["type"] == "release":
        return await driver.release(hold)
    return await driver.fenced_write(hold, body["value"])


async def use_queue(driver: Driver, key: str, body: Json) -> Json:
    match body["type"]:
        case "create_queue":
            await driver.create_queue(key, body["ttl_ms"])
        case "publish":
            return {"position": await driver.publish(key, body["id"], body["value"])}
        case "fetch":
            messages = await driver.fetch(key, body["count"], body["ttl_ms"])
            return {"messages": [message._asdict() for message in messages]}
        case "ack":
            return {"confirmed": await driver.ack(key, body["receipts"])}
        case "administer":
            await driver.administer(key, body)
        case "inspect_queue":
            members, digest = await harmless(driver.inspect_queue(key))
            return {"members": members, "digest": digest}
    return {}


async def perform(driver: Driver, body: Json, client: str = "") -> Json:
    match body["type"]:
        case "init":
            return {"cancels": True}
        case "read":
            return {"value": await harmless(driver.read(body["key"]))}
        case "write":
            await driver.write(body["key"], body["value"])
        case "append":
            await driver.append(body["key"], body["value"])
        case "cas":
            if not await driver.cas(body["key"], body["from"], body["to"]):
                raise Failure(MISMATCH, "the key holds another value")
        case "delete":
            revision = await driver.delete(body["key"])
            return {} if revision is None else {"revision": revision}
        case "add":
            await driver.add(body["key"], body["element"])
        case "read_set":
            return {"elements": await harmless(driver.read_set(body["key"]))}
        case "txn":
            work = driver.txn(body["txn"])
            steps = await (harmless(work) if all(step[0] == "r" for step in body["txn"]) else work)
            if steps is None:
                raise Failure(CONFLICT, "another transaction came between")
            return {"txn": steps}
        case "acquire":
            grant = await driver.acquire(body["key"], body["owner"], body["ttl_ms"])
            if grant is None:
                raise Failure(MISMATCH, "the lock is held")
            return {name: value for name, value in grant._asdict().items() if value is not None}
        case "renew" | "release" | "fenced_write":
            if not await use_lock(driver, body):
                raise Failure(MISMATCH, "the lease has ended")
        case "watch":
            return await stream_of(driver, client, body).fetch(body)
        case "create_queue" | "publish" | "fetch" | "ack" | "administer" | "inspect_queue":
            return await use_queue(driver, body["key"], body)
        case "replica":
            async with asyncio.timeout(STATUS_SECONDS):
                return (await driver.replica(body.get("position")))._asdict()
        case "action":
            await driver.action(body["name"])
        case "status":
            if body.get("fresh"):
                driver.forget_status()
            async with asyncio.timeout(STATUS_SECONDS):
                return await driver.status()
        case "change_members":
            await driver.change_members(
                *(body.get(part) or [] for part in ("voters", "learners", "remove")))
        case "transfer":
            await driver.transfer(body["to"])
        case other:
            raise Failure(NOT_SUPPORTED, other)
    return {}


async def answer(driver: Driver, request: Json) -> None:
    body = request["body"]
    try:
        async with asyncio.timeout(body.get("cancel_after_us", 0) / 1e6 or PATIENCE_SECONDS):
            reply = {"type": body["type"] + "_ok", **await perform(driver, body, request["src"])}
    except TROUBLE as error:
        code = error.code if isinstance(error, Failure) else UNKNOWN
        reply = {"type": "error", "code": code, "text": describe(error)}
    reply["in_reply_to"] = body["msg_id"]
    line = json.dumps({"src": request["dest"], "dest": request["src"], "body": reply})
    unwritten = line.encode() + b"\n"
    while unwritten:  # With python -u, a pause can cut a write short.
        unwritten = unwritten[sys.stdout.buffer.write(unwritten):]
    sys.stdout.buffer.flush()


tasks: set[asyncio.Task[None]] = set()  # the event loop keeps only weak references


def spawn(work: Awaitable[None]) -> asyncio.Task[None]:
    """Runs `work` in the background. An exception ends the driver, so that no bug stays hidden."""
    async def guarded() -> None:
        try:
            await work
        except Exception:
            sys.excepthook(*sys.exc_info())
            os._exit(1)

    task = asyncio.create_task(guarded())
    tasks.add(task)
    task.add_done_callback(tasks.discard)
    return task


class Requests(asyncio.Protocol):
    """Starts a task for each line of stdin. A stream would take one more turn of the loop."""

    def __init__(self, make_driver: Callable[[Json], Driver]) -> None:
        self.make_driver = make_driver
        self.driver: Driver | None = None
        self.unfinished = bytearray()
        self.ended = asyncio.Event()

    def data_received(self, data: bytes) -> None:
        self.unfinished += data
        if b"\n" not in data:  # a large value comes in many pieces
            return
        *lines, self.unfinished = self.unfinished.split(b"\n")
        for line in lines:
            spawn(self.answer(bytes(line)))

    async def answer(self, line: bytes) -> None:
        request = json.loads(line.decode())
        self.driver = self.driver or self.make_driver(request["body"])  # the first request is init
        await answer(self.driver, request)

    def connection_lost(self, exc: Exception | None) -> None:
        self.ended.set()


def serve(make_driver: Callable[[Json], Driver]) -> None:
    async def loop() -> None:
        pipe, requests = await asyncio.get_running_loop().connect_read_pipe(
            lambda: Requests(make_driver), sys.stdin)
        limit_reads(pipe)
        await requests.ended.wait()

    gc.freeze()  # the modules are no garbage, and each full collection would visit them
    gc.enable()  # a driver may have disabled it during its imports
    asyncio.run(loop())
