# SPDX-License-Identifier: Apache-2.0
"""The client driver for a key-value bucket of NATS JetStream, on the text protocol.

NATS orders writes, but promises no fresh reads, not even at the leader. So by default a read first
writes a fence, and then follows the key's revisions up to it. READS=leader and READS=direct are the
two plain reads of the client libraries.

A set is the messages of one subject. Its reads, and watches, use a consumer without
acknowledgements, as the "ordered consumer" of the client libraries does.

The argument is the server's store directory.
"""
import asyncio
import base64
import contextlib
import json
import sys
import time
from collections.abc import AsyncGenerator

from nats_client import error_of, succeeded
from nats_queues import Queues
from nats_store import Store
from server_driver import (NO_EFFECT, TROUBLE, UNKNOWN, Changes, Failure, Json, Replica, choice,
                           describe, digest_of, harmless, serve, spawn)

READS = choice("READS", "fenced", "leader", "direct")
choice("SYNC", "late", "always")  # the kind file acts on it, but would ignore a misspelt value

STREAM = "KV_squall"
NO_MESSAGE, NO_STREAM = 10037, 10059
# "wrong last sequence". Since 2.11, the second one says that another write of the key is under way.
CONFLICTS = (10071, 10164)
REVISIONS = 1_000_000  # of one key; a fenced read must find them without a gap
LEADER_SECONDS = 0.2  # how long status caches its answer; elections take seconds
STEADY_SECONDS = 2  # the same if no election was announced, which a partition may hide
LONG_WALK = 8  # messages between a key's value and a fence
HEARTBEAT_SECONDS = 1  # of an idle consumer
SILENCE_SECONDS = 4  # a consumer that is silent for this long counts as lost

Stored = tuple[int, str, str]  # the sequence number, subject and value of a message


def subject_of(key: str, part: str = "value") -> str:
    return f"$KV.squall.k{key.encode().hex()}.{part}"  # a subject cannot hold every character


def value_of(message: Json) -> str:
    return base64.b64decode(message.get("data", "")).decode(errors="replace")


class Nats(Queues):
    def __init__(self, init: Json) -> None:
        super().__init__(init)
        self.leader: str | None = None
        self.leader_known_at = 0.0
        self.queue_status: Json = {}
        self.lost_leader = asyncio.Event()
        self.store = Store()
        self.walks: dict[str, tuple[int, int]] = {}  # by key: the last read's revision and its end
        # Only one node creates the bucket, so that two requests for it never compete.
        if self.name == init["node_ids"][0]:
            spawn(self.provide_bucket())

    async def provide_bucket(self) -> None:
        """Creates the bucket, also after the cluster has lost it. Reads then show the loss.
        squall's own polls notice when its leader is gone."""
        while True:
            if self.leader:
                self.lost_leader.clear()
                await self.lost_leader.wait()
            try:
                if not (await self.status())["leader"]:
                    async with asyncio.timeout(1):
                        info = await self.client.call(f"$JS.API.STREAM.INFO.{STREAM}")
                    if error_of(info) == NO_STREAM:
                        async with asyncio.timeout(10):
                            await self.create_bucket()
            except TROUBLE:
                pass
            await asyncio.sleep(0.25)

    async def create_bucket(self) -> None:
        succeeded(await self.client.call(f"$JS.API.STREAM.CREATE.{STREAM}", json.dumps({
            "name": STREAM, "subjects": ["$KV.squall.>"], "storage": "file", "discard": "new",
            "num_replicas": self.replicas, "allow_direct": True,
            "max_msgs_per_subject": REVISIONS, "allow_rollup_hdrs": True, "deny_delete": True})))
        print(f"The cluster had no stream {STREAM}. Created an empty one.", file=sys.stderr)

    async def message(self, **query: str | int) -> Json:
        """Asks any node that believes that it leads."""
        return await self.client.call(f"$JS.API.STREAM.MSG.GET.{STREAM}", json.dumps(query))

    async def get(self, key: str) -> tuple[str | None, int]:
        """A value, which may be stale, and its sequence number."""
        answer = await self.message(last_by_subj=subject_of(key))
        if error_of(answer) == NO_MESSAGE:
            return None, 0
        message = succeeded(answer)["message"]
        return value_of(message), message["seq"]

    async def get_fresh(self, key: str) -> tuple[str | None, int]:
        """A stale node may lack messages, but has no wrong ones. So only "not found" is unsafe."""
        fence = succeeded(await self.client.call(subject_of(key, "fence"), "fence"))["seq"]
        value, revision = await self.get(key)
        # An earlier read may have seen that only fences follow this revision for a while.
        walked_from, walked_to = self.walks.get(key, (0, 0))
        position = walked_to if walked_from == revision and walked_to < fence else revision
        steps = 0
        while position + 1 < fence:
            steps += 1
            # Each failed read leaves a fence. So fail early if the last step would fail.
            if steps == LONG_WALK:
                succeeded(await self.message(seq=fence, next_by_subj=subject_of(key, "*")))
            answer = await self.message(seq=position + 1, next_by_subj=subject_of(key, "*"))
            message = succeeded(answer)["message"]
            position = message["seq"]
            if message["subject"] == subject_of(key):
                value, revision = value_of(message), position
        self.walks[key] = revision, max(position, fence)
        return value, revision

    async def read(self, key: str) -> str | None:
        if READS != "direct":
            return (await (self.get_fresh(key) if READS == "fenced" else self.get(key)))[0]
        _, _, headers, payload = await self.client.request(
            f"$JS.API.DIRECT.GET.{STREAM}.{subject_of(key)}")
        status = headers.partition(b"\r\n")[0]
        if status.startswith(b"NATS/1.0 404"):
            return None
        if status != b"NATS/1.0":
            raise Failure(NO_EFFECT, status.decode(errors="replace"))
        return payload.decode(errors="replace")

    async def write(self, key: str, value: str) -> None:
        succeeded(await self.client.call(subject_of(key), value))

    async def cas(self, key: str, old: str | None, new: str) -> bool:
        value, revision = await harmless(self.get_fresh(key))
        while value == old:
            answer = await self.client.call(subject_of(key), new,
                                            f"Nats-Expected-Last-Subject-Sequence: {revision}")
            if error_of(answer) not in CONFLICTS:
                succeeded(answer)
                return True
            value, revision = await self.get_after_conflict(key, revision, new)
        return False

    async def get_after_conflict(self, key: str, expected: int, new: str) -> tuple[str | None, int]:
        """A write reaches every node that believes that it leads, and the first answer counts. So
        an old leader may refuse what the new one stores, as the revision after the expected one."""
        try:
            value, revision = await self.get_fresh(key)
            if revision > expected:
                answer = await self.message(seq=expected + 1, next_by_subj=subject_of(key))
                if value_of(succeeded(answer)["message"]) == new:
                    raise Failure(UNKNOWN, "the write was refused, but the key got its value")
        except TROUBLE as error:
            raise Failure(UNKNOWN, describe(error)) from error
        return value, revision

    async def consume(self, subjects: str, after: int) -> AsyncGenerator[Stored, None]:
        """NATS leaves it to the client to notice a delivery that the network has lost. So a gap in
        the numbers of the deliveries, which heartbeats also tell, ends the stream."""
        async with self.client.subscription() as subscription:
            async with asyncio.timeout(SILENCE_SECONDS):
                succeeded(await self.client.call(f"$JS.API.CONSUMER.CREATE.{STREAM}", json.dumps({
                    "stream_name": STREAM,
                    "config": {
                        "deliver_subject": subscription.subject, "filter_subject": subjects,
                        "deliver_policy": "by_start_sequence", "opt_start_seq": after + 1,
                        "ack_policy": "none", "max_deliver": 1, "num_replicas": 1,
                        "mem_storage": True, "idle_heartbeat": HEARTBEAT_SECONDS * 10**9}})))
            delivered = 0
            while True:
                async with asyncio.timeout(SILENCE_SECONDS):
                    message = await subscription.next()
                if message.reply.startswith("$JS.ACK."):
                    # It ends with the numbers in the stream and consumer, a time and a count.
                    sequence, number = map(int, message.reply.split(".")[-4:-2])
                    delivered += 1
                    if number != delivered:
                        raise Failure(UNKNOWN, f"delivery {number} came in place of {delivered}")
                    yield sequence, message.subject, message.payload.decode(errors="replace")
                elif b"Nats-Last-Consumer: %d\r" % delivered not in message.headers:
                    raise Failure(UNKNOWN, f"after delivery {delivered} came {message.headers!r}")

    async def add(self, key: str, element: str) -> None:
        # NATS promises to store a message only once if it has an ID.
        answer = await self.client.call(subject_of(key), element, f"Nats-Msg-Id: {key}.{element}")
        if succeeded(answer).get("duplicate"):  # the first copy need not be committed yet
            raise Failure(UNKNOWN, "the message arrived twice")

    async def read_set(self, key: str) -> list[str]:
        """Any replica may serve the consumer. One that has the fence has all before it."""
        fence = succeeded(await self.client.call(subject_of(key, "fence"), "fence"))["seq"]
        elements = []
        async with contextlib.aclosing(self.consume(subject_of(key, "*"), 0)) as messages:
            async for sequence, subject, value in messages:
                if subject == subject_of(key):
                    elements.append(value)
                if sequence >= fence:
                    break
        return elements

    async def watch(self, key: str, after: int) -> Changes:
        async with contextlib.aclosing(self.consume(subject_of(key), after)) as messages:
            async for sequence, _, value in messages:
                yield sequence, value

    async def replica(self, position: int | None) -> Replica:
        """From the files, since another replica may answer a direct get unnoticed. They count only
        as far as the server has them loaded, and once it has a leader: a server that starts first
        loads its unsynced tail, and then replaces that from its log."""
        loaded = [stream["state"]["last_seq"] for stream in await self.local_streams(STREAM)
                  if self.leader_of(stream)]
        hashes = self.store.read(f"{sys.argv[1]}/jetstream/$G/streams/{STREAM}/msgs")
        last = min(max(loaded, default=0), max(hashes, default=0))
        if last == 0 or last < (position or 0):
            raise Failure(NO_EFFECT, "the replica lacks that position")
        last = position or last
        content = [hashes[sequence] for sequence in sorted(hashes) if sequence <= last]
        return Replica(last, digest_of(content, "messages"), from_files=True)

    async def action(self, name: str) -> None:
        if name != "step_down":
            return await super().action(name)
        succeeded(await self.client.call(f"$JS.API.STREAM.LEADER.STEPDOWN.{STREAM}"))

    async def status(self) -> Json:
        """The leader of the bucket's stream. The query costs the server more than a write."""
        is_steady = self.leader and not self.client.may_have_new_leader
        if time.monotonic() > self.leader_known_at + (
                STEADY_SECONDS if is_steady else LEADER_SECONDS):
            self.client.may_have_new_leader = self.client.writer is None
            steady_leader = self.leader if is_steady else None
            self.leader_known_at = 0.0  # if the query fails
            self.leader = await self.query_leader()
            self.leader_known_at = time.monotonic()
            if not self.leader or self.leader != steady_leader:
                self.walks.clear()  # a leader that has lost messages uses their numbers again
            if not self.leader:
                self.lost_leader.set()
        return {"leader": self.leader} | self.queue_status

    async def query_leader(self) -> str | None:
        streams = await self.local_streams(None)
        leaders = {stream["name"]: self.leader_of(stream) for stream in streams}
        of_bucket = leaders.pop(STREAM, None)
        led = [queue for queue, leader in leaders.items() if leader == self.name]
        self.queue_status = {"leads": led} if leaders else {}
        return of_bucket

    def leader_of(self, stream: Json) -> str | None:
        group = stream.get("cluster", {})
        # Until a restarted server has joined the group, it names itself, without replicas.
        has_joined = group.get("replicas") or len(self.addresses) == 1
        return group["leader"] if has_joined and group.get("leader") in self.addresses else None


if __name__ == "__main__":
    serve(Nats)
