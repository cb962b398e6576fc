# SPDX-License-Identifier: Apache-2.0
"""The client driver for ZooKeeper 3.8 and later, on kazoo.

kazoo retries a request only inside `KazooClient.retry` and its recipes, which are not used here.
When a connection breaks, it fails the requests that were sent on it.
"""
import asyncio
import contextlib
import json
import logging
import re
import socket
import struct
import sys
from collections.abc import AsyncIterator, Callable
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import quote, unquote

from server_driver import (IMPOSSIBLE, NO_EFFECT, NOTHING_TO_CHANGE, UNKNOWN, Changes, Connection,
                           Driver, Failure, Grant, Hold, Json, Replica, Step, choice, connect,
                           digest_of, harmless, run_steps, serve)

try:
    from kazoo import exceptions, security  # type: ignore[import]
    from kazoo.client import KazooClient  # type: ignore[import]
    from kazoo.protocol import serialization as records  # type: ignore[import]
except ImportError as error:
    sys.exit(f"{error}: install python3-kazoo")

LINEARIZABLE = choice("READS", "sync", "linearizable") == "linearizable"
CLIENT_PORT, QUORUM_PORT, ELECTION_PORT = 2181, 2888, 3888
ANY_VERSION, PERSISTENT, EPHEMERAL = -1, 0, 1
# The leader orders these refusals like writes, so they are definite and never stale.
REFUSALS = (exceptions.NoNodeError, exceptions.NodeExistsError, exceptions.BadVersionError)


class Znode(NamedTuple):
    path: str
    value: str | None = None  # None: it does not exist
    version: int = 0
    changed_at: int = 0  # a zxid


def path_of(key: str) -> str:
    return "/key-" + quote(key, safe="")


def mark_of(key: str, owner: str) -> str:
    """A znode that exists just as long as this owner holds the lock. A transaction can test for
    it, but not for the owner of the lock's own znode."""
    return f"/held-{quote(key, safe='')}-{quote(owner, safe='')}"


def creation(path: str, value: str = "", flags: int = PERSISTENT) -> Any:
    return records.Create(path, value.encode(), security.OPEN_ACL_UNSAFE, flags)


def unchanged(znode: Znode) -> list[Any]:
    """Operations that fail if the znode has changed since it was read."""
    if znode.value is None:
        return [creation(znode.path), records.Delete(znode.path, ANY_VERSION)]
    return [records.CheckVersion(znode.path, znode.version)]


def replaced(znode: Znode, value: str) -> list[Any]:
    """Operations that write the znode, and fail if it has changed since it was read."""
    if znode.value is None:
        return [creation(znode.path, value)]
    return [records.SetData(znode.path, value.encode(), znode.version)]


def committed(results: list[Any]) -> bool:
    errors = [result for result in results if isinstance(result, Exception)]
    if errors and not any(isinstance(error, REFUSALS) for error in errors):
        raise Failure(UNKNOWN, repr(errors))
    return not errors


def leader_address(sockets: str, own: str) -> str | None:
    """From the text of /proc/net/tcp: a leader listens on the quorum port, and a follower is
    connected to it. ZooKeeper itself names the leader only through its heavy admin server."""
    established, listening, port = "01", "0A", f":{QUORUM_PORT:04X}"
    for line in sockets.splitlines()[1:]:
        _, local, remote, state, *_ = line.split()
        if state == listening and local.endswith(port):
            return own
        if state == established and remote.endswith(port):
            return socket.inet_ntoa(struct.pack("=I", int(remote.partition(":")[0], 16)))
    return None


class Lease:
    """One connection of a session that owns a lock. A KazooClient would keep the session alive
    with pings, so this class sends kazoo's records by itself."""

    def __init__(self, connection: Connection) -> None:
        self.reader, self.writer = connection
        self.name = ""
        self.ttl_ms = 0

    async def exchange(self, message: bytes) -> bytes:
        self.writer.write(struct.pack("!i", len(message)) + message)
        length, = struct.unpack("!i", await self.reader.readexactly(4))
        return await self.reader.readexactly(length)

    async def attach(self, name: str | None, ttl_ms: int) -> None:
        """Opens a session, or renews the named one. `ttl_ms` stays 0 if it has expired."""
        number, password = (name or "0:" + "00" * 16).split(":")
        request = records.Connect(0, 0, ttl_ms, int(number), bytes.fromhex(password), False)
        reply, _ = records.Connect.deserialize(await self.exchange(request.serialize()), 0)
        self.name = f"{reply.session_id}:{(reply.passwd or b'').hex()}"
        self.ttl_ms = reply.time_out

    async def multi(self, operations: list[Any]) -> list[Any]:
        request = records.Transaction(operations)
        reply = await self.exchange(struct.pack("!ii", 1, request.type) + request.serialize())
        header, offset = records.ReplyHeader.deserialize(reply, 0)
        if header.err:
            raise Failure(UNKNOWN, repr(exceptions.EXCEPTIONS[header.err]()))
        results: list[Any] = request.deserialize(reply, offset)
        return results


class ZooKeeper(Driver):
    def __init__(self, init: Json) -> None:
        super().__init__(init)
        self.loop = asyncio.get_running_loop()
        self.known_status: Json | None = None
        logging.disable(logging.WARNING)  # kazoo warns of each connection attempt
        self.client = KazooClient(
            f"{self.address}:{CLIENT_PORT}", timeout=60,
            connection_retry={"max_tries": -1, "delay": 0.05, "backoff": 1, "max_jitter": 0})
        # A server closes the connections of its clients whenever it gives up its role.
        self.client.add_listener(self.on_change)
        self.client.start_async()

    def forget_status(self) -> None:
        self.known_status = None

    def on_change(self, _: object) -> None:
        """Called from one of kazoo's threads."""
        self.loop.call_soon_threadsafe(self.forget_status)

    def relay(self) -> tuple[asyncio.Future[Any], Callable[[Any], None]]:
        """A future, and a function that completes it from one of kazoo's threads."""
        future = self.loop.create_future()

        def complete(value: Any) -> None:
            if not future.done():
                future.set_result(value)

        def from_thread(value: Any) -> None:
            self.loop.call_soon_threadsafe(complete, value)

        return future, from_thread

    async def call(self, send: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
        if not self.client.connected:  # kazoo would keep the request for the next connection
            raise Failure(NO_EFFECT, "the server does not serve")
        done, complete = self.relay()
        try:
            send(*arguments, **options).rawlink(complete)
            return (await done).get()
        except REFUSALS:
            raise
        except exceptions.KazooException as error:
            raise Failure(UNKNOWN, repr(error)) from error

    async def multi(self, operations: list[Any]) -> bool:
        """It passes through the log even if it only checks versions."""
        transaction = self.client.transaction()
        transaction.operations = operations
        return committed(await self.call(transaction.commit_async))

    async def catch_up(self) -> None:
        if LINEARIZABLE:
            await self.call(self.client.set_async, "/", b"")
        else:
            await self.call(self.client.sync_async, "/")

    async def local_copy(self, key: str, watch: Callable[[Any], None] | None = None) -> Znode:
        path = path_of(key)
        try:
            data, stat = await self.call(self.client.get_async, path, watch)
        except exceptions.NoNodeError:
            return Znode(path)
        return Znode(path, (data or b"").decode(errors="replace"), stat.version, stat.mzxid)

    async def read(self, key: str) -> str | None:
        await self.catch_up()
        return (await self.local_copy(key)).value

    async def write(self, key: str, value: str) -> None:
        while True:
            with contextlib.suppress(exceptions.NoNodeError):
                await self.call(self.client.set_async, path_of(key), value.encode())
                return
            if await self.multi([creation(path_of(key), value)]):
                return

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        while True:
            znode = await harmless(self.local_copy(key))
            if znode.value == old:
                if await self.multi(replaced(znode, new)):
                    return True
            elif await harmless(self.multi(unchanged(znode))):  # the copy may have been stale
                return False

    async def add(self, key: str, element: str) -> None:
        # The sequence number makes a second copy of an element a second child.
        child = f"{path_of(key)}/{quote(element, safe='')}-"
        while True:
            with contextlib.suppress(exceptions.NoNodeError):
                await self.call(self.client.create_async, child, sequence=True)
                return
            await harmless(self.multi([creation(path_of(key))]))

    async def read_set(self, key: str) -> list[str]:
        await self.catch_up()
        try:
            children = await self.call(self.client.get_children_async, path_of(key))
        except exceptions.NoNodeError:
            return []
        return [unquote(child.rpartition("-")[0]) for child in children]

    async def txn(self, steps: list[Step]) -> list[Step] | None:
        keys = sorted({key for _, key, _ in steps})
        znodes = await harmless(asyncio.gather(*map(self.local_copy, keys)))
        lists = {key: json.loads(znode.value or "[]") for key, znode in zip(keys, znodes)}
        done = run_steps(steps, lists)
        written = {key for verb, key, _ in steps if verb == "append"}
        operations = []
        for key, znode in zip(keys, znodes):
            operations += (replaced(znode, json.dumps(lists[key])) if key in written
                           else unchanged(znode))
        return done if await self.multi(operations) else None

    @contextlib.asynccontextmanager
    async def lease(self, name: str | None, ttl_ms: int) -> AsyncIterator[Lease]:
        if not self.client.connected:
            raise Failure(NO_EFFECT, "the server does not serve")
        lease = Lease(await connect(self.address, CLIENT_PORT))
        try:
            # A renewal that has no answer may still have extended the session.
            attached = lease.attach(name, ttl_ms)
            await (attached if name else harmless(attached))
            yield lease
        finally:
            lease.writer.close()  # the session outlives its connection

    async def acquire(self, key: str, owner: str, ttl_ms: int) -> Grant | None:
        async with self.lease(None, ttl_ms) as lease:
            results = await lease.multi([
                creation(path_of(key), flags=EPHEMERAL),
                creation(mark_of(key, owner), flags=EPHEMERAL),
                records.SetData(path_of(key), owner.encode(), ANY_VERSION)])  # returns the czxid
        return Grant(results[-1].czxid, lease.name, lease.ttl_ms) if committed(results) else None

    async def renew(self, hold: Hold, ttl_ms: int) -> bool:
        # A deposed leader renews sessions too, and does not know new ones. So either answer
        # counts only after a transaction has been committed.
        held = [records.CheckVersion(mark_of(hold.key, hold.owner), ANY_VERSION)]
        async with self.lease(hold.lease, ttl_ms) as lease:
            if lease.ttl_ms > 0:
                return committed(await lease.multi(held))
        if await harmless(self.multi(held)):
            raise Failure(NO_EFFECT, "the server does not know the session, but its lock exists")
        return False

    # These two use the driver's session, because any request in the lock's session renews it.
    async def release(self, hold: Hold) -> bool:
        return await self.multi([records.Delete(mark_of(hold.key, hold.owner), ANY_VERSION),
                                 records.Delete(path_of(hold.key), ANY_VERSION)])

    async def fenced_write(self, hold: Hold, value: str) -> bool:
        return await self.multi([records.CheckVersion(mark_of(hold.key, hold.owner), ANY_VERSION),
                                 records.SetData(path_of(hold.key), value.encode(), ANY_VERSION)])

    async def watch(self, key: str, after: int) -> Changes:
        while True:
            fired, fire = self.relay()  # a watch fires once, and carries no value
            znode = await self.local_copy(key, fire)
            if znode.value is None:
                if await self.call(self.client.exists_async, znode.path, fire):
                    continue
            elif znode.changed_at > after:
                yield znode.changed_at, znode.value
            if (await fired).type == "NONE":
                raise Failure(NO_EFFECT, "the connection is lost")

    async def replica(self, position: int | None) -> Replica:
        """Each reply carries the server's last zxid. If that stays, all reads belong to it."""
        await self.call(self.client.exists_async, "/")
        before = self.client.last_zxid
        names = sorted(set(await self.call(self.client.get_children_async, "/")) - {"zookeeper"})
        znodes = await asyncio.gather(
            *(self.call(self.client.get_async, "/" + name) for name in names),
            return_exceptions=True)
        if self.client.last_zxid != before or any(isinstance(one, Exception) for one in znodes):
            raise Failure(NO_EFFECT, "the replica has changed meanwhile")
        content = [(name, data, stat.czxid, stat.mzxid, stat.version, stat.numChildren)
                   for name, (data, stat) in zip(names, znodes)]
        return Replica(before, digest_of(content, "znodes"))

    async def voters(self) -> list[str]:
        config, _ = await self.call(self.client.get_async, "/zookeeper/config", self.on_change)
        listed = re.findall(r"^server\.\d+=([\d.]+):", config.decode(), re.MULTILINE)
        return sorted(name for name, address in self.addresses.items() if address in listed)

    async def change_members(self, voters: list[str], learners: list[str],
                             remove: list[str]) -> None:
        if learners:
            raise Failure(IMPOSSIBLE, "this kind has no observers")
        members = await harmless(self.voters())
        joining = [f"server.{name[1:]}={self.addresses[name]}:{QUORUM_PORT}:{ELECTION_PORT}"
                   f";{CLIENT_PORT}" for name in voters if name not in members]
        leaving = [name[1:] for name in remove if name in members]
        if not joining and not leaving:
            raise Failure(NOTHING_TO_CHANGE, "the members are as asked")
        await self.call(self.client.reconfig_async, ",".join(joining) or None,
                        ",".join(leaving) or None, None, ANY_VERSION)

    async def status(self) -> Json:
        if not self.client.connected:
            return {"leader": None}
        if self.known_status is None:
            voters = await self.voters()
            address = leader_address(Path("/proc/net/tcp").read_text(), self.address)
            names = {address: name for name, address in self.addresses.items()}
            epoch = Path(sys.argv[1], "version-2/currentEpoch").read_text()
            if address not in names or not epoch.isdigit():
                return {"leader": None}
            self.known_status = {"leader": names[address], "term": int(epoch), "voters": voters,
                                 "learners": []}
        return self.known_status


if __name__ == "__main__":
    serve(ZooKeeper)
