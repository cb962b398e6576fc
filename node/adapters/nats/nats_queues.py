# SPDX-License-Identifier: Apache-2.0
"""The driver for queues on NATS JetStream: a stream with one durable, replicated pull consumer."""
import asyncio
import json
import sys
import time

from nats_client import Client, error_of, succeeded
from nats_store import Store
from server_driver import (NO_EFFECT, UNKNOWN, Delivery, Driver, Failure, Http, Json, choice,
                           digest_of, harmless)

RETENTION = choice("RETENTION", "limits", "workqueue")
# A stream that is created with so low a limit gets blocks of 32 KB, until its server restarts.
FIRST_LIMIT = {"usual": -1, "small": 120_000}[choice("BLOCKS", "usual", "small")]
COMPRESSION = choice("COMPRESSION", "none", "s2")
MAX_REPLICAS = 5
NAME_IN_USE, NOT_A_MEMBER = 10058, 10040
CONSUMER = "workers"


class Queues(Driver):
    def __init__(self, init: Json) -> None:
        super().__init__(init)
        # A reply to an earlier process of this node must not fit a request of this one.
        self.client = Client(self.address, f"_INBOX.{self.name}.{time.time_ns()}")
        self.monitor = Http(self.address, 8222)
        self.replicas = min(len(self.addresses), MAX_REPLICAS)

    async def api(self, subject: str, **request: object) -> Json:
        return await self.client.call(f"$JS.API.{subject}", json.dumps(request) if request else "")

    async def config_of(self, key: str) -> Json:
        config: Json = succeeded(await self.api(f"STREAM.INFO.{key}"))["config"]
        return config

    async def reconfigure(self, key: str, **changes: object) -> None:
        config = await harmless(self.config_of(key))
        succeeded(await self.api(f"STREAM.UPDATE.{key}", **config | changes))

    async def create_queue(self, key: str, ttl_ms: int) -> None:
        answer = await self.api(f"STREAM.CREATE.{key}", name=key, subjects=[key], storage="file",
                                retention=RETENTION, discard="new", max_bytes=FIRST_LIMIT,
                                num_replicas=self.replicas, compression=COMPRESSION)
        if error_of(answer) != NAME_IN_USE and succeeded(answer)["config"]["max_bytes"] > 0:
            await self.reconfigure(key, max_bytes=-1)
        config = {"durable_name": CONSUMER, "ack_policy": "explicit", "ack_wait": ttl_ms * 10**6,
                  "max_ack_pending": -1}
        succeeded(await self.api(f"CONSUMER.DURABLE.CREATE.{key}.{CONSUMER}", stream_name=key,
                                 config=config))

    async def publish(self, key: str, message_id: str, value: str) -> int | None:
        answer = succeeded(await self.client.call(key, value, f"Nats-Msg-Id: {message_id}"))
        if answer.get("duplicate"):  # the first copy need not be committed yet
            raise Failure(UNKNOWN, "the message arrived twice")
        return int(answer["seq"])

    async def fetch(self, key: str, count: int, ttl_ms: int) -> list[Delivery]:
        """A status ends a batch that is not full."""
        messages: list[Delivery] = []
        async with self.client.subscription() as inbox:
            await self.client.send(f"$JS.API.CONSUMER.MSG.NEXT.{key}.{CONSUMER}", inbox.subject,
                                   json.dumps({"batch": count, "no_wait": True}))
            while len(messages) < count and (message := await inbox.next()).reply:
                # It ends with the count of deliveries, two sequence numbers, a time and a count.
                times, position = map(int, message.reply.split(".")[-5:-3])
                messages.append(Delivery(message.payload.decode(errors="replace"), message.reply,
                                         position, first=times == 1))
        status = message.headers.partition(b"\r")[0].decode(errors="replace")
        if messages or status.startswith("NATS/1.0 404"):
            return messages
        raise Failure(NO_EFFECT if status.startswith("NATS/1.0 503") else UNKNOWN, status)

    async def ack(self, key: str, receipts: list[str]) -> bool:
        """An ack with a reply subject is what the client libraries call a double ack."""
        answers = await asyncio.gather(*(self.client.request(one, "+ACK") for one in receipts),
                                       return_exceptions=True)
        is_unheard = [isinstance(answer, Failure) and answer.code == NO_EFFECT
                      for answer in answers]
        if all(is_unheard):
            raise Failure(NO_EFFECT, "no responders")
        return not any(isinstance(answer, BaseException) for answer in answers)

    async def administer(self, key: str, request: Json) -> None:
        match request["change"]:
            case "trim":
                succeeded(await self.api(f"STREAM.PURGE.{key}", seq=request["position"]))
            case "purge" | "delete" as change:
                succeeded(await self.api(f"STREAM.{change.upper()}.{key}"))
            case "scale":
                await self.reconfigure(key, num_replicas=request["count"])
            case "remove_peer":
                await self.remove_peer(key, request["peer"])
            case "add_peer":  # the server chooses the peers, so only all of them include this one
                await self.reconfigure(key, num_replicas=len(self.addresses))

    async def remove_peer(self, key: str, peer: str) -> None:
        """The server moves the replica to a spare node, so there must be one."""
        if (await harmless(self.config_of(key)))["num_replicas"] == len(self.addresses):
            await self.reconfigure(key, num_replicas=len(self.addresses) - 1)
        try:
            answer = await self.api(f"STREAM.PEER.REMOVE.{key}", peer=peer)
        except Failure as error:  # the first step may have had its effect
            raise Failure(UNKNOWN, str(error)) from error
        if error_of(answer) != NOT_A_MEMBER:
            succeeded(answer)

    async def local_streams(self, name: str | None) -> list[Json]:
        """The stream, if the server has it, or all. The monitoring port asks no other node."""
        status, content = await self.monitor.request("GET /jsz?accounts=true&streams=true")
        accounts = json.loads(content).get("account_details", []) if status == 200 else []
        return [stream for account in accounts for stream in account.get("stream_detail", [])
                if name in (None, stream["name"])]

    async def inspect_queue(self, key: str) -> tuple[list[str], str]:
        if not (streams := await self.local_streams(key)):
            return [], ""
        group, state = streams[0].get("cluster", {}), streams[0]["state"]
        members = {self.name, *(peer["name"] for peer in group.get("replicas", []))}
        if not members <= self.addresses.keys():
            raise Failure(NO_EFFECT, "the server knows a peer that is down only by its id")
        hashes = Store().read(f"{sys.argv[1]}/jetstream/$G/streams/{key}/msgs")
        kept = range(state["first_seq"], state["last_seq"] + 1) if state["messages"] else []
        # Whether a message that was deleted between others is still in the files is no state.
        content = [] if state.get("num_deleted") or COMPRESSION != "none" else map(hashes.get, kept)
        return sorted(members), (f"{state['messages']} messages up to {state['last_seq']}, "
                                 + digest_of(content, "in the files"))
