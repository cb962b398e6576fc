# SPDX-License-Identifier: Apache-2.0
"""The client driver for a clustered ovsdb-server, on its JSON-RPC protocol (RFC 7047).

ovsdb(7) promises linearizable transactions only if they write, and only "at least once". So each
transaction also inserts a row with a unique name into the table Fence: it passes through the log,
and fails if the server executes it again. With READS=local or WRITES=plain, reads or writes do not,
nor do the adds to a set with ADDS=plain.

The argument is the folder of the server's control socket.
"""
import asyncio
import codecs
import contextlib
import itertools
import json
import os
import re
import sys
import time
from collections.abc import Awaitable, Callable
from typing import Any

from server_driver import (IMPOSSIBLE, NO_EFFECT, NOTHING_TO_CHANGE, TROUBLE, UNKNOWN, Connection,
                           Driver, Failure, Json, Replica, Step, choice, connect, digest_of,
                           harmless, run_steps, serve, spawn)

LOCAL_READS = choice("READS", "fenced", "local") == "local"
PLAIN_WRITES = choice("WRITES", "fenced", "plain") == "plain"
PLAIN_ADDS = choice("ADDS", "fenced", "plain") == "plain"
COMPACT_SECONDS = float(os.environ.get("COMPACT_SECONDS", 0))  # 0: never
COMPACT_ENTRIES = int(os.environ.get("COMPACT_ENTRIES", 0))  # in the log; 0: no limit

DATABASE = "squall"
SAMPLE_ATTEMPTS = 3


class Rpc:
    """JSON-RPC 1.0 on one connection, which is reopened after it has ended."""

    def __init__(self, open_connection: Callable[[], Awaitable[Connection]]) -> None:
        self.open_connection = open_connection
        self.writer: asyncio.StreamWriter | None = None
        self.connecting = asyncio.Lock()
        self.numbers = itertools.count()
        self.waiting: dict[int, asyncio.Future[Json]] = {}

    async def connection(self) -> asyncio.StreamWriter:
        async with self.connecting:
            if self.writer is None:
                reader, self.writer = await self.open_connection()
                spawn(self.receive(reader, self.writer))
            return self.writer

    async def receive(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        text, utf8, parser = "", codecs.getincrementaldecoder("utf-8")(), json.JSONDecoder()
        try:
            while data := await reader.read(1 << 20):
                text += utf8.decode(data)
                while text := text.lstrip():
                    try:
                        message, end = parser.raw_decode(text)
                    except ValueError:  # messages are not framed; the rest is still to come
                        break
                    text = text[end:]
                    self.dispatch(message, writer)
        except TROUBLE:
            pass
        writer.close()
        self.writer = None
        for reply in self.waiting.values():
            if not reply.done():
                reply.set_exception(Failure(UNKNOWN, "the connection ended"))

    def dispatch(self, message: Json, writer: asyncio.StreamWriter) -> None:
        if message.get("method") == "echo":
            writer.write(json.dumps(
                {"id": message["id"], "result": message["params"], "error": None}).encode())
        elif (reply := self.waiting.get(message["id"])) and not reply.done():
            reply.set_result(message)

    async def call(self, method: str, *parameters: Any) -> Any:
        writer = await self.connection()
        number = next(self.numbers)
        reply = self.waiting[number] = asyncio.get_running_loop().create_future()
        try:
            writer.write(
                json.dumps({"id": number, "method": method, "params": parameters}).encode())
            answer = await reply
        finally:
            del self.waiting[number]
        if answer.get("error") is not None:
            raise Failure(UNKNOWN, json.dumps(answer["error"]))
        return answer["result"]


def rows(operation: str, key: str, *conditions: list[str], **rest: Any) -> Json:
    return {"op": operation, "table": "Pair", "where": [["key", "==", key], *conditions], **rest}


def insert(key: str, value: str) -> Json:
    return {"op": "insert", "table": "Pair", "row": {"key": key, "value": value}}


def absent(table: str, key: str) -> Json:
    return {"op": "wait", "table": table, "where": [["key", "==", key]], "timeout": 0,
            "columns": ["key"], "until": "==", "rows": []}


def unchanged(key: str, found: list[Json]) -> Json:
    return rows("wait", key, timeout=0, columns=["value"], until="==", rows=found)


def fence(name: str) -> Json:
    return {"op": "insert", "table": "Fence", "row": {"key": name}}


def succeeded(results: list[Json]) -> list[Json]:
    for result in results:
        if result and "error" in result:
            raise Failure(UNKNOWN, json.dumps(result))
    return results


class Ovsdb(Driver):
    def __init__(self, init: Json) -> None:
        super().__init__(init)
        self.database = Rpc(lambda: connect(self.address, 6641))
        self.control = Rpc(lambda: asyncio.open_unix_connection("control"))
        self.fence_names = (f"{self.name}.{number}" for number in itertools.count(time.time_ns()))
        self.is_compacting = False
        if COMPACT_SECONDS > 0:
            spawn(self.keep_compacting())

    async def keep_compacting(self) -> None:
        """Only as a follower, as the server itself does."""
        while True:
            await asyncio.sleep(COMPACT_SECONDS)
            with contextlib.suppress(*TROUBLE):
                if (await self.status())["leader"] != self.name:
                    await self.compact()

    async def compact(self) -> None:
        self.is_compacting = True
        with contextlib.suppress(*TROUBLE):
            await self.action("snapshot")
        self.is_compacting = False

    async def transact(self, *operations: Json) -> list[Json]:
        results: list[Json] = await self.database.call("transact", DATABASE, *operations)
        return results

    async def perform(self, *operations: Json, fenced: bool) -> list[Json]:
        fences = [fence(next(self.fence_names))] if fenced else []
        return succeeded(await self.transact(*operations, *fences))[:len(operations)]

    async def read(self, key: str) -> str | None:
        results = await self.perform(rows("select", key, columns=["value"]), fenced=not LOCAL_READS)
        found = results[0]["rows"]
        return str(found[0]["value"]) if found else None

    async def write(self, key: str, value: str) -> None:
        await self.perform(rows("delete", key), insert(key, value), fenced=not PLAIN_WRITES)

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        name = next(self.fence_names)
        if old is not None:
            results = await self.transact(
                rows("update", key, ["value", "==", old], row={"value": new}), fence(name))
            return bool(succeeded(results)[0]["count"])
        # The first condition keeps a second execution from looking like a mismatch.
        results = await self.transact(absent("Fence", name), absent("Pair", key),
                                      insert(key, new), fence(name))
        if (results[1] or {}).get("error") == "timed out":  # even if stale: no key ever vanishes
            return False
        succeeded(results)
        return True

    async def add(self, key: str, element: str) -> None:
        await self.perform({**insert(key, element), "table": "Element"}, fenced=not PLAIN_ADDS)

    async def read_set(self, key: str) -> list[str]:
        # A select merges rows that are equal in its columns. The UUID keeps copies apart.
        select = rows("select", key, table="Element", columns=["_uuid", "value"])
        results = await self.perform(select, fenced=not LOCAL_READS)
        return [row["value"] for row in results[0]["rows"]]

    async def txn(self, steps: list[Step]) -> list[Step] | None:
        """Reads all keys at once, and writes only if none of them has changed since."""
        keys = sorted({key for _, key, _ in steps})
        written = sorted({key for verb, key, _ in steps if verb == "append"})
        selects = [rows("select", key, columns=["value"]) for key in keys]
        # The write checks what was read, so that may be stale.
        results = await harmless(self.perform(*selects, fenced=not written and not LOCAL_READS))
        found = {key: result["rows"] for key, result in zip(keys, results, strict=True)}
        lists = {key: found[key][0]["value"].split() for key in keys if found[key]}
        done = run_steps(steps, lists)
        if not written:
            return done
        name = next(self.fence_names)
        # The first condition keeps a second execution from looking like a conflict.
        results = await self.transact(
            absent("Fence", name), *(unchanged(key, found[key]) for key in keys),
            *(rows("delete", key) for key in written),
            *(insert(key, " ".join(lists[key])) for key in written), fence(name))
        if any((result or {}).get("error") == "timed out" for result in results[1:1 + len(keys)]):
            return None
        succeeded(results)
        return done

    async def applied_index(self) -> int:
        select = {"op": "select", "table": "Database", "where": [["name", "==", DATABASE]],
                  "columns": ["index"]}
        found = succeeded(await self.database.call("transact", "_Server", select))[0]["rows"]
        if not found or not isinstance(found[0]["index"], int):
            raise Failure(NO_EFFECT, "the server has not joined")
        return found[0]["index"]

    async def replica(self, position: int | None) -> Replica:
        """The server answers a connection's requests in order. If its index is the same before
        and after the selects, they belong to that index."""
        selects = [{"op": "select", "table": table, "where": [],
                    "columns": ["_uuid", "key", "value"]} for table in ("Pair", "Element")]
        for _ in range(SAMPLE_ATTEMPTS):
            before = await self.applied_index()
            tables = await self.perform(*selects, fenced=False)
            if await self.applied_index() == before:
                found = [sorted(row.items()) for table in tables for row in table["rows"]]
                return Replica(before, digest_of(sorted(found), "rows"))
        raise Failure(NO_EFFECT, "the replica keeps changing")

    async def action(self, name: str) -> None:
        if name != "snapshot":
            return await super().action(name)
        await self.control.call("ovsdb-server/compact", DATABASE)

    async def change_members(self, voters: list[str], learners: list[str],
                             remove: list[str]) -> None:
        """A new server asks for its membership itself, so an addition needs no request."""
        if learners:
            raise Failure(IMPOSSIBLE, "ovsdb has no learners")
        members = (await harmless(self.status()))["voters"]
        kicked = [name for name in remove if name in members]
        if not kicked and all(name in members for name in voters):
            raise Failure(NOTHING_TO_CHANGE, "the members are as asked")
        for name in kicked:
            await self.control.call("cluster/kick", DATABASE, f"tcp:{self.addresses[name]}:6644")

    async def status(self) -> Json:
        text = await self.control.call("cluster/status", DATABASE)
        fields = dict(re.findall(r"^(\w+): (.*)$", text, re.MULTILINE))
        first, end = json.loads(fields.get("Log", "[0, 0]"))
        # A leader too, as an operator may ask: only its snapshots are sent to a follower.
        if 0 < COMPACT_ENTRIES <= end - first and not self.is_compacting:
            spawn(self.compact())
        names = {address: name for name, address in self.addresses.items()}
        servers = {server: names.get(address)
                   for server, address in re.findall(r"\((\w+) at tcp:([\d.]+):", text)}
        leader = fields.get("Leader")
        return {"leader": self.name if leader == "self" else servers.get(leader),
                "term": int(fields.get("Term", 0)),
                "voters": sorted(filter(None, servers.values())), "learners": []}


if __name__ == "__main__":
    os.chdir(sys.argv[1])  # the whole path may be too long for the address of a socket
    serve(Ovsdb)
