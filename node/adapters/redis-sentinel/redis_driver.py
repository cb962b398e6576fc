# SPDX-License-Identifier: Apache-2.0
"""The client driver for Redis 7 and later with Sentinel, on the connections of redis-py.

It does what Redis asks of a client: it gets the primary's address from a sentinel, here from that
of its own node, and checks the role. redis-py retries commands in its class `Redis`, since version
6 by default. A bare `Connection` never does.

With the arguments `formed ADDRESS NODES`, it exits with 0 if a failover is possible.
"""
import asyncio
import contextlib
import sys
from collections import defaultdict
from collections.abc import AsyncIterator
from typing import Any

from server_driver import (NO_EFFECT, NO_SUCH_KEY, TROUBLE, UNKNOWN, Delivery, Driver, Failure,
                           Json, describe, digest_of, harmless, serve)

try:
    from redis import exceptions  # type: ignore[import]
    from redis.asyncio import Connection  # type: ignore[import]
except ImportError as error:
    sys.exit(f"{error}: install python3-redis")

REDIS_PORT, SENTINEL_PORT = 6379, 26379
GROUP = "squall"
# The old value is the second argument. Without it, the key must be absent.
SWAP = """if redis.call('GET', KEYS[1]) ~= (ARGV[2] or false) then return 0 end
          redis.call('SET', KEYS[1], ARGV[1])
          return 1"""
CREATE = """if redis.call('EXISTS', KEYS[1]) == 0 then
            redis.call('XGROUP', 'CREATE', KEYS[1], ARGV[1], 0, 'MKSTREAM') end"""
IDS_PER_MILLISECOND = 1 << 20

idle: defaultdict[tuple[str, int], list[Any]] = defaultdict(list)


@contextlib.asynccontextmanager
async def connection_to(address: str, port: int) -> AsyncIterator[Any]:
    unused = idle[address, port]
    connection = unused.pop() if unused else Connection(
        host=address, port=port, decode_responses=True, encoding_errors="replace")
    try:
        yield connection
    except BaseException:
        with contextlib.suppress(exceptions.RedisError):
            await connection.disconnect()  # an answer may still come
        raise
    unused.append(connection)


async def call(connection: Any, *command: str) -> Any:
    try:
        await connection.send_command(*command)
        return await connection.read_response()
    except (exceptions.ReadOnlyError, exceptions.BusyLoadingError) as error:
        raise Failure(NO_EFFECT, describe(error)) from error
    # Python 3.13 raises TypeError when redis-py writes to a connection that was reset.
    except (exceptions.RedisError, TypeError) as error:
        raise Failure(UNKNOWN, describe(error)) from error


async def ask_sentinel(address: str, question: str) -> Any:
    async with connection_to(address, SENTINEL_PORT) as sentinel:
        return await call(sentinel, "SENTINEL", question, GROUP)


def fields(words: list[str]) -> dict[str, str]:
    return dict(zip(words[::2], words[1::2]))


def position_of(entry_id: str) -> int:
    milliseconds, number = map(int, entry_id.split("-"))
    return milliseconds * IDS_PER_MILLISECOND + number


class Redis(Driver):
    async def at_primary(self, *command: str) -> Any:
        address, _ = await harmless(ask_sentinel(self.address, "GET-MASTER-ADDR-BY-NAME"))
        async with connection_to(address, REDIS_PORT) as connection:
            role, *_ = await harmless(call(connection, "ROLE"))
            if role != "master":
                raise Failure(NO_EFFECT, f"the sentinel names {address}, which is a replica")
            return await call(connection, *command)

    async def read(self, key: str) -> str | None:
        value: str | None = await self.at_primary("GET", key)
        return value

    async def write(self, key: str, value: str) -> None:
        await self.at_primary("SET", key, value)

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        expected = [] if old is None else [old]
        return bool(await self.at_primary("EVAL", SWAP, "1", key, new, *expected))

    async def append(self, key: str, value: str) -> None:
        await self.at_primary("APPEND", key, value)

    async def add(self, key: str, element: str) -> None:
        await self.at_primary("RPUSH", key, element)  # a list shows a second copy

    async def read_set(self, key: str) -> list[str]:
        elements: list[str] = await self.at_primary("LRANGE", key, "0", "-1")
        return elements

    async def create_queue(self, key: str, ttl_ms: int) -> None:
        """A queue is a stream with one consumer group."""
        await self.at_primary("EVAL", CREATE, "1", key, GROUP)

    async def publish(self, key: str, message_id: str, value: str) -> int | None:
        entry_id = await self.at_primary("XADD", key, "NOMKSTREAM", "*", "value", value)
        if entry_id is None:
            raise Failure(NO_SUCH_KEY, "no such stream")
        return position_of(entry_id)

    async def fetch(self, key: str, count: int, ttl_ms: int) -> list[Delivery]:
        """Redis redelivers nothing by itself: a consumer claims what another has left."""
        limit = ("COUNT", str(count))
        _, overdue, *_ = await self.at_primary("XAUTOCLAIM", key, GROUP, self.name, str(ttl_ms),
                                               "0", *limit)
        streams = [(key, overdue)] if overdue else await self.at_primary(
            "XREADGROUP", "GROUP", GROUP, self.name, *limit, "STREAMS", key, ">")
        return [Delivery(content[1], entry_id, position_of(entry_id), first=not overdue)
                for _, entries in streams or [] for entry_id, content in entries]

    async def ack(self, key: str, receipts: list[str]) -> bool:
        return bool(await self.at_primary("XACK", key, GROUP, *receipts) == len(receipts))

    async def administer(self, key: str, request: Json) -> None:
        match request["change"]:
            case "trim":
                milliseconds, number = divmod(request["position"], IDS_PER_MILLISECOND)
                await self.at_primary("XTRIM", key, "MINID", f"{milliseconds}-{number}")
            case "purge":
                await self.at_primary("XTRIM", key, "MAXLEN", "0")
            case "delete":
                await self.at_primary("DEL", key)
            case _:
                await super().administer(key, request)

    async def inspect_queue(self, key: str) -> tuple[list[str], str]:
        async with connection_to(self.address, REDIS_PORT) as local:
            entries = await call(local, "XRANGE", key, "-", "+")
        return list(self.addresses), digest_of(entries, "entries")

    async def status(self) -> Json:
        primary = fields(await ask_sentinel(self.address, "MASTER"))
        names = {host: name for name, address in self.addresses.items() for host in (name, address)}
        return {"leader": names.get(primary["ip"]) if primary["flags"] == "master" else None,
                "term": int(primary["config-epoch"]) + 1}


async def why_not_formed(address: str, nodes: int) -> str | None:
    try:
        replicas = [fields(one) for one in await ask_sentinel(address, "REPLICAS")]
        peers = [fields(one) for one in await ask_sentinel(address, "SENTINELS")]
    except TROUBLE as error:
        return describe(error)
    synced = sum(one["flags"] == "slave" and one["master-link-status"] == "ok" for one in replicas)
    reached = sum(one["flags"] == "sentinel" for one in peers)
    if synced == reached == nodes - 1:
        return None
    return f"the sentinel knows {synced} synced replicas and {reached} peers, of {nodes - 1} each"


async def wait_until_formed(address: str, nodes: int) -> str | None:
    """Polls for a while, because a new process needs a quarter of a second to load redis-py."""
    for _ in range(25):
        if (reason := await why_not_formed(address, nodes)) is None:
            break
        await asyncio.sleep(0.2)
    return reason


if __name__ == "__main__":
    if sys.argv[1:2] == ["formed"]:
        sys.exit(asyncio.run(wait_until_formed(sys.argv[2], int(sys.argv[3]))))
    serve(Redis)
