# SPDX-License-Identifier: Apache-2.0
"""The client driver for dqlite 1.11 and later, on its wire protocol. Only the leader serves.

dqlite's own client is in Go, and retries a statement whose outcome is unknown. `WRITES=go` uses it,
through the HTTP interface of dqlite-demo.

With the arguments `formed ADDRESS NODES`, it exits with 0 if all nodes have their roles.
"""
import asyncio
import contextlib
import io
import struct
import sys
from collections.abc import AsyncIterator
from urllib.parse import quote

from server_driver import (NO_EFFECT, TROUBLE, UNKNOWN, Connection, Driver, Failure, Http, Json,
                           Step, choice, connect, describe, harmless, serve)

PLAIN_READS = choice("READS", "fenced", "plain") == "plain"
GO_WRITES = choice("WRITES", "once", "go") == "go"

DQLITE_PORT, HTTP_PORT = 9001, 8001
LEADER, OPEN, EXEC_SQL, QUERY_SQL, CLUSTER = 0, 3, 8, 9, 16  # types of requests
FAILURE = 0  # the type of a response
TEXT = 3  # the type of a value
VOTER = 0  # a role
MAX_VOTERS = 3  # of dqlite-demo. The next three nodes stand by, and the rest are spares
END_OF_ROWS, MORE_ROWS = 0xffffffffffffffff, 0xeeeeeeeeeeeeeeee
# dqlite-demo creates the table `model` for its registers.
SCHEMA = """CREATE TABLE IF NOT EXISTS elements (key TEXT, value TEXT);
            CREATE INDEX IF NOT EXISTS by_key ON elements (key);
            CREATE TABLE IF NOT EXISTS fence (id INTEGER PRIMARY KEY, count INTEGER)"""
# It changes a page each time. A transaction that changes none is committed without a quorum.
FENCE = "INSERT INTO fence VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET count = count + 1"


def number(value: int) -> bytes:
    return struct.pack("<Q", value)


def padded(content: bytes) -> bytes:
    return content + bytes(-len(content) % 8)


def text(value: str) -> bytes:
    return padded(value.encode() + b"\0")


def statement(sql: str, values: tuple[str, ...]) -> bytes:
    types = padded(bytes([len(values), *[TEXT] * len(values)])) if values else b""
    return number(0) + text(sql) + types + b"".join(map(text, values))  # 0: the only database


class Response(io.BytesIO):
    def number(self) -> int:
        return int.from_bytes(self.read(8), "little")

    def text(self) -> str:
        words = [self.read(8)]
        while words[-1] and b"\0" not in words[-1]:
            words.append(self.read(8))
        return b"".join(words).partition(b"\0")[0].decode(errors="replace")


class Session:
    """One connection. It has one request in flight at a time."""

    def __init__(self, connection: Connection) -> None:
        self.reader, self.writer = connection
        self.writer.write(number(1))  # the version of the protocol

    async def receive(self) -> Response:
        words, kind = struct.unpack("<IB3x", await self.reader.readexactly(8))
        response = Response(await self.reader.readexactly(8 * words))
        if kind == FAILURE:
            raise Failure(UNKNOWN, f"error {response.number()}: {response.text()}")
        return response

    async def call(self, kind: int, body: bytes) -> Response:
        self.writer.write(struct.pack("<IB3x", len(body) // 8, kind) + body)
        return await self.receive()

    async def leader(self) -> str:
        """Its IP address, or the empty text. Only a voter tells."""
        response = await self.call(LEADER, number(0))
        response.number()
        return response.text().partition(":")[0]

    async def roles(self) -> dict[str, int]:
        response = await self.call(CLUSTER, number(1))
        servers = [(response.number(), response.text(), response.number())
                   for _ in range(response.number())]
        return {address.partition(":")[0]: role for _, address, role in servers}

    async def execute(self, sql: str, *values: str) -> None:
        await self.call(EXEC_SQL, statement(sql, values))

    async def column(self, sql: str, *values: str) -> list[str]:
        """The rows of a query for one column of texts."""
        response = await self.call(QUERY_SQL, statement(sql, values))
        found = []
        while True:
            response.number(), response.text()  # the number of columns, and the name
            while (head := response.number()) == TEXT:
                found.append(response.text())
            if head == END_OF_ROWS:
                return found
            if head != MORE_ROWS:
                raise Failure(UNKNOWN, f"a row begins with {head:#x}")
            response = await self.receive()

    async def get(self, key: str) -> str | None:
        return next(iter(await self.column("SELECT value FROM model WHERE key = ?", key)), None)

    async def put(self, key: str, value: str) -> None:
        await self.execute("INSERT OR REPLACE INTO model VALUES (?, ?)", key, value)

    async def elements(self, key: str) -> list[str]:
        return await self.column("SELECT value FROM elements WHERE key = ? ORDER BY rowid", key)

    async def add(self, key: str, element: str) -> None:
        await self.execute("INSERT INTO elements VALUES (?, ?)", key, element)


@contextlib.asynccontextmanager
async def session_at(address: str) -> AsyncIterator[Session]:
    session = Session(await connect(address, DQLITE_PORT))
    with contextlib.closing(session.writer):
        yield session


class Dqlite(Driver):
    def __init__(self, init: Json) -> None:
        super().__init__(init)
        self.http = Http(self.address, HTTP_PORT)
        self.http_turn = asyncio.Lock()  # dqlite-demo 2.0 has one error variable for all requests
        self.session: Session | None = None
        self.turn = asyncio.Lock()  # SQLite has one writer at a time

    async def open_session(self) -> Session:
        session = self.session = Session(await connect(self.address, DQLITE_PORT))
        if await session.leader() != self.address:
            raise Failure(NO_EFFECT, "not the leader")
        await session.call(OPEN, text("demo") + number(0) + text("volatile"))
        await session.execute(SCHEMA)
        return session

    @contextlib.asynccontextmanager
    async def transaction(self, fenced: bool = True) -> AsyncIterator[Session]:
        async with self.turn:
            commits = False
            try:
                session = self.session or await self.open_session()
                await session.execute("BEGIN")
                if fenced:
                    await session.execute(FENCE)
                yield session
                commits = True
                await session.execute("COMMIT")
            except BaseException as error:
                if self.session is not None:
                    self.session.writer.close()  # rolls back
                    self.session = None
                if isinstance(error, TROUBLE) and not commits:
                    raise Failure(NO_EFFECT, describe(error)) from error
                raise

    async def read(self, key: str) -> str | None:
        async with self.transaction(fenced=not PLAIN_READS) as session:
            return await session.get(key)

    async def write(self, key: str, value: str) -> None:
        if GO_WRITES:
            async with self.http_turn:
                _, answer = await self.http.request(f"PUT /{quote(key, safe='')}", value)
            if answer.strip() != b"done":  # an earlier attempt may have had an effect
                raise Failure(UNKNOWN, answer.decode(errors="replace").strip())
            return
        async with self.transaction() as session:
            await session.put(key, value)

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        async with self.transaction() as session:
            if await session.get(key) != old:
                return False
            await session.put(key, new)
            return True

    async def append(self, key: str, value: str) -> None:
        async with self.transaction() as session:
            await session.put(key, (await session.get(key) or "") + value)

    async def add(self, key: str, element: str) -> None:
        async with self.transaction() as session:
            await session.add(key, element)

    async def read_set(self, key: str) -> list[str]:
        async with self.transaction(fenced=not PLAIN_READS) as session:
            return await session.elements(key)

    async def txn(self, steps: list[Step]) -> list[Step] | None:
        done = []
        async with self.transaction() as session:
            for verb, key, element in steps:
                if verb == "append":
                    await session.add(key, element)
                done.append([verb, key, await session.elements(key) if verb == "r" else element])
        return done

    async def status(self) -> Json:
        async with session_at(self.address) as session:
            leader, roles = await session.leader(), await session.roles()
        voters = [address for address, role in roles.items() if role == VOTER]
        if self.address not in voters:
            leader = await leader_named_by(voters)
        names = {address: name for name, address in self.addresses.items()}
        return {"leader": names.get(leader),
                "voters": sorted(names[address] for address in voters),
                "learners": sorted(names[address] for address in roles.keys() - voters)}


async def leader_named_by(voters: list[str]) -> str:
    for voter in voters:
        with contextlib.suppress(*TROUBLE):
            async with asyncio.timeout(0.25), session_at(voter) as session:
                if leader := await session.leader():
                    return leader
    return ""


async def why_not_formed(address: str, nodes: int) -> str | None:
    try:
        _, http = await connect(address, HTTP_PORT)  # it opens when the node has joined
        http.close()
        async with session_at(address) as session:
            roles = list((await harmless(session.roles())).values())
    except TROUBLE as error:
        return describe(error)
    voters = MAX_VOTERS if nodes >= MAX_VOTERS else 1
    if len(roles) == nodes and roles.count(VOTER) == voters:
        return None
    return f"it knows {len(roles)} of {nodes} nodes, and {roles.count(VOTER)} of {voters} voters"


if __name__ == "__main__":
    if sys.argv[1:2] == ["formed"]:
        sys.exit(asyncio.run(why_not_formed(sys.argv[2], int(sys.argv[3]))))
    serve(Dqlite)
