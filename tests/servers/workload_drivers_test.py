# SPDX-License-Identifier: Apache-2.0
"""Sets, transactions, locks and watches in the shipped drivers, with answers that a real server
gives only at rare moments."""
import asyncio
import json
import sys
import unittest
from unittest import mock

from kit import ROOT

sys.path[:0] = [str(ROOT / "node/adapters" / kind) for kind in ("etcd", "nats", "ovsdb")]
import server_driver  # noqa: E402
from etcd_driver import Etcd  # noqa: E402
from nats_client import Message  # noqa: E402
from nats_driver import Nats, subject_of  # noqa: E402
from ovsdb_driver import Ovsdb  # noqa: E402
from server_driver import (CONFLICT, MISMATCH, NO_EFFECT, NOT_SUPPORTED, UNKNOWN,  # noqa: E402
                           Driver, Failure, Http, perform)

INIT = {"node_id": "n2", "address": "", "node_ids": ["n1", "n2"], "addresses": {"n1": "", "n2": ""}}


async def outcome(driver, client="c1", **body):
    """The fields of the reply, or the code of the error."""
    try:
        return await perform(driver, body, client)
    except Failure as failure:
        return failure.code


def answering(driver, method, *answers):
    setattr(driver, method, mock.AsyncMock(side_effect=answers))
    return driver


class Watched(Driver):
    """Each stream yields the revisions 3, 2 and 2, and then breaks or stays open."""

    def __init__(self, breaks=False):
        self.breaks, self.opened, self.closed = breaks, [], asyncio.Queue()

    async def watch(self, key, after):
        self.opened.append(after)
        try:
            for revision in (3, 2, 2):
                yield revision, key
            if self.breaks:
                raise ConnectionResetError()
            await asyncio.Event().wait()
        finally:
            self.closed.put_nowait(after)


class Streams(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        server_driver.streams.clear()

    async def revisions(self, driver, client="c1", stream=1, after=0, wait_ms=60_000):
        reply = await outcome(driver, client, type="watch", key="w", stream=stream, after=after,
                              wait_ms=wait_ms)
        return reply if isinstance(reply, int) else [each["revision"] for each in reply["events"]]

    async def test_events_come_once_and_as_they_arrived(self):
        driver = Watched()
        self.assertEqual(await self.revisions(driver), [3, 2, 2])
        self.assertEqual(await self.revisions(driver, after=3, wait_ms=0), [])
        self.assertEqual(driver.opened, [0])

    async def test_a_new_number_replaces_the_stream_of_that_client_only(self):
        driver = Watched()
        await self.revisions(driver, "c1", after=10)
        await self.revisions(driver, "c2", after=20)
        waiting = asyncio.create_task(self.revisions(driver, "c1"))
        await asyncio.sleep(0)
        self.assertEqual(await self.revisions(driver, "c1", stream=2, after=11), [3, 2, 2])
        self.assertEqual(await waiting, NO_EFFECT)
        self.assertEqual(await driver.closed.get(), 10)
        self.assertTrue(driver.closed.empty())

    async def test_a_broken_stream_gives_its_events_and_is_not_opened_again(self):
        driver = Watched(breaks=True)
        self.assertEqual(await self.revisions(driver), [3, 2, 2])
        self.assertEqual(await self.revisions(driver), NO_EFFECT)
        self.assertEqual(driver.opened, [0])

    async def test_a_stream_that_nobody_fetches_ends(self):
        driver = Watched()
        with mock.patch.object(server_driver, "ABANDONED_SECONDS", -100):
            self.assertEqual(await self.revisions(driver), [3])
        self.assertEqual(await self.revisions(driver), NO_EFFECT)

    async def test_a_driver_for_registers_supports_no_other_request(self):
        fields = {"key": "k", "element": "e", "txn": [["r", "k", None]], "owner": "o", "token": 1,
                  "ttl_ms": 1, "value": "v", "stream": 1, "after": 0, "wait_ms": 0}
        for request in "add read_set txn acquire renew release fenced_write watch".split():
            self.assertEqual(await outcome(Driver(INIT), type=request, **fields), NOT_SUPPORTED)

    async def test_lines_of_http_need_not_end_with_their_chunks(self):
        for answer in (b"Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n5\r\nb\nc\nd\r\n0\r\n\r\n",
                       b"Content-Length: 6\r\n\r\nab\nc\nd"):
            reader = asyncio.StreamReader()
            reader.feed_data(b"HTTP/1.1 200 OK\r\n" + answer)
            http = answering(Http("", 0), "connection", (reader, mock.Mock()))
            self.assertEqual([line async for line in http.lines("GET /", "")], [b"ab", b"c", b"d"])


class EtcdDriver(unittest.IsolatedAsyncioTestCase):
    async def renew(self, ttl, read):
        kept = {"result": {"header": {"raft_term": "4"}, **({"TTL": str(ttl)} if ttl else {})}}
        return await outcome(answering(Etcd(INIT), "call", kept, read), type="renew", key="l",
                             owner="o", token=7, lease="1", ttl_ms=2000)

    async def test_only_a_read_in_the_same_term_confirms_a_renewal(self):
        def lock(token, term):
            return {"header": {"raft_term": str(term)}, "kvs": [{"create_revision": str(token)}]}
        self.assertEqual(await self.renew(2, lock(7, term=4)), {})
        self.assertEqual(await self.renew(2, lock(7, term=5)), UNKNOWN)
        self.assertEqual(await self.renew(0, lock(7, term=4)), UNKNOWN)
        self.assertEqual(await self.renew(2, lock(8, term=4)), MISMATCH)
        self.assertEqual(await self.renew(2, Failure(NO_EFFECT, "no leader")), UNKNOWN)

    async def test_progress_covers_a_watch_only_once_it_is_created(self):
        progress = {"header": {"revision": "32"}}
        created = {"created": True}
        event = {"events": [{"kv": {"mod_revision": "32", "value": "eA=="}}]}

        async def changes(*results):
            async def lines(*_):
                for result in results:
                    yield json.dumps({"result": result}).encode()
            driver = Etcd(INIT)
            driver.http.lines = lines
            return [one async for one in driver.watch_with_progress("k", 31, asyncio.Event())]
        self.assertEqual(await changes(progress, created, event), [(32, "x")])
        # This order is a bug of the server, which the check must see.
        self.assertEqual(await changes(created, progress, event), [(32,), (32, "x")])

    async def test_half_a_change_of_members_is_no_refusal(self):
        refusal = Failure(NO_EFFECT, "unhealthy cluster")
        for answers, code in [([refusal], NO_EFFECT), ([{}, refusal], UNKNOWN)]:
            driver = answering(Etcd(INIT), "list_members", {"n2": {"ID": "2"}})
            self.assertEqual(await outcome(answering(driver, "call", *answers), voters=["n1"],
                                           type="change_members", learners=[], remove=["n2"]), code)

    async def test_a_transaction_is_open_only_once_its_write_is_sent(self):
        read = {"responses": [{"response_range": {"kvs": [{"mod_revision": "5"}]}},
                              {"response_range": {}}]}
        late = Failure(UNKNOWN, "timed out")
        for answers, code in [([late], NO_EFFECT), ([read, late], UNKNOWN), ([read, {}], CONFLICT)]:
            driver = answering(Etcd(INIT), "call", *answers)
            steps = [["r", "a", None], ["append", "b", "x"]]
            self.assertEqual(await outcome(driver, type="txn", txn=steps), code)
        guards = driver.call.call_args.args[1]["compare"]
        self.assertEqual([guard["mod_revision"] for guard in guards], ["5", 0])


class OvsdbDriver(unittest.IsolatedAsyncioTestCase):
    async def test_a_transaction_that_the_server_repeats_is_no_conflict(self):
        failed = {"error": "timed out"}
        for results, code in [([failed, None], UNKNOWN), ([{}, failed], CONFLICT)]:
            driver = answering(Ovsdb(INIT), "transact", [{"rows": []}], results)
            self.assertEqual(await outcome(driver, type="txn", txn=[["append", "a", "x"]]), code)


def delivery(number, sequence, part, value=""):
    reply = f"$JS.ACK.stream.consumer.1.{sequence}.{number}.1700000000.0"
    return Message(subject_of("s", part), reply, b"", value.encode())


def heartbeat(last):
    return Message("", "", b"NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: %d\r\n" % last, b"")


class NatsConsumer(unittest.IsolatedAsyncioTestCase):
    async def read_set(self, *messages):
        """The read's own fence has the sequence number 9."""
        driver = Nats(INIT)

        async def call(subject, body):
            if subject.startswith("$JS.API.CONSUMER.CREATE"):
                number = int(json.loads(body)["config"]["deliver_subject"].rpartition(".")[2])
                for message in messages:
                    driver.client.dispatch(number, message)
            return {"seq": 9}

        answering(driver.client, "connection", mock.Mock()).call = call
        reply = await outcome(driver, type="read_set", key="s")
        self.assertEqual(driver.client.subscriptions, {})
        return reply

    async def test_a_read_ends_at_its_own_fence_and_keeps_copies(self):
        reply = await self.read_set(
            delivery(1, 2, "value", "a"), delivery(2, 4, "fence"), heartbeat(2),
            delivery(3, 5, "value", "a"), delivery(4, 9, "fence"), delivery(5, 10, "value", "b"))
        self.assertEqual(reply, {"elements": ["a", "a"]})

    async def test_a_lost_delivery_is_an_error_and_no_lost_element(self):
        for sign in (delivery(3, 9, "fence"), heartbeat(2), heartbeat(12)):
            self.assertEqual(await self.read_set(delivery(1, 2, "value", "a"), sign), NO_EFFECT)
