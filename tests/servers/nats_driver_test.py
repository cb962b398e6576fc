# SPDX-License-Identifier: Apache-2.0
"""The driver for NATS, with answers that a real server gives only at rare moments."""
import asyncio
import base64
import json
import pathlib
import sys
import tempfile
import unittest
from unittest import mock

from kit import ROOT

sys.path.insert(0, str(ROOT / "node/adapters/nats"))
from nats_client import Message  # noqa: E402
from nats_driver import STREAM, Nats, subject_of  # noqa: E402
from nats_store import RECORD, Store  # noqa: E402
from server_driver import NO_EFFECT, UNKNOWN, Failure  # noqa: E402

NO_MESSAGE = "no message found"
FENCE = (subject_of("k", "fence"), "fence")


class Stream:
    """Holds "old" for the key k. It refuses the first conditional write with `code`, and stores
    `meanwhile` then."""

    def __init__(self, code, meanwhile=(), then_silent=False):
        self.messages = [(subject_of("k"), "old")]
        self.code, self.meanwhile, self.then_silent = code, meanwhile, then_silent

    async def call(self, subject, body="", header=""):
        if self.then_silent and not self.code:
            raise Failure(NO_EFFECT, "no responders")
        if subject.startswith("$JS.API"):
            return self.find(**json.loads(body))
        if header and self.code:
            self.messages += [(subject, value) for value in self.meanwhile]
            code, self.code = self.code, None
            return {"error": {"err_code": code, "description": "wrong last sequence"}}
        self.messages.append((subject, body))
        return {"seq": len(self.messages)}

    def find(self, seq=1, next_by_subj="", last_by_subj=""):
        found = [{"seq": number, "subject": subject, "data": base64.b64encode(value.encode())}
                 for number, (subject, value) in enumerate(self.messages, 1)
                 if number >= seq and subject.startswith(last_by_subj or next_by_subj.rstrip("*"))]
        return {"message": found[-1 if last_by_subj else 0]}


class Monitor:
    def __init__(self, cluster):
        self.cluster = cluster

    async def request(self, _):
        streams = [{"name": STREAM, "cluster": self.cluster}]
        return 200, json.dumps({"account_details": [{"stream_detail": streams}]})


class NatsDriver(unittest.IsolatedAsyncioTestCase):
    def driver(self, **parts):
        names = ["n1", "n2", "n3"]
        driver = Nats({"node_id": "n2", "address": "", "node_ids": names,
                       "addresses": dict.fromkeys(names, "")})
        vars(driver).update(parts)
        return driver

    async def swap(self, *stream):
        return await self.driver(client=Stream(*stream)).cas("k", "old", "new")

    async def test_a_conflict_is_tried_again_while_the_key_keeps_its_value(self):
        for code in (10071, 10164):
            self.assertTrue(await self.swap(code))
            self.assertFalse(await self.swap(code, ["other"]))

    async def test_a_refused_write_is_unknown_unless_the_stream_shows_that_it_had_no_effect(self):
        for stream in [(10071, ["new"]), (10164, ["new", "later"]), (10071, [], True)]:
            with self.assertRaises(Failure) as raised:
                await self.swap(*stream)
            self.assertEqual(raised.exception.code, UNKNOWN)

    async def test_a_server_outside_the_group_is_not_its_leader(self):
        for replicas, leader in [({}, None), ({"replicas": [{"name": "n1"}]}, "n2")]:
            driver = self.driver(monitor=Monitor({"leader": "n2", **replicas}))
            self.assertEqual(await driver.status(), {"leader": leader})

    async def test_the_leader_is_cached_only_while_an_election_would_be_noticed(self):
        async def after(seconds, connected=True, elects=False):
            monitor = Monitor({"leader": "n1", "replicas": [{}]})
            driver = self.driver(monitor=monitor)
            driver.client.writer = mock.Mock() if connected else None
            with mock.patch("nats_driver.time") as clock:
                clock.monotonic.return_value = 100
                await driver.status()
                monitor.cluster["leader"] = "n3"
                if elects:
                    driver.client.dispatch(0, Message("", "", b"", b""))
                clock.monotonic.return_value += seconds
                return (await driver.status())["leader"]
        self.assertEqual(await after(1), "n1")
        self.assertEqual(await after(1, connected=False), "n3")
        self.assertEqual(await after(1, elects=True), "n3")
        self.assertEqual(await after(3), "n3")

    async def test_a_read_fails_early_if_the_server_cannot_find_its_fence(self):
        for lost, outcome in [(0, "old"), (1, NO_MESSAGE)]:
            stream = Stream(None)
            stream.messages += [FENCE] * 100
            find, queries = stream.find, []

            def find_all_but_lost(**query):
                queries.append(query)
                if query.get("seq", 0) > len(stream.messages) - lost:
                    return {"error": {"description": NO_MESSAGE}}
                return find(**query)
            stream.find = find_all_but_lost
            try:
                self.assertEqual(await self.driver(client=stream).read("k"), outcome)
            except Failure as failure:
                self.assertEqual(str(failure), outcome)
                self.assertLess(len(queries), 20)

    async def test_a_read_skips_the_fences_that_an_earlier_one_has_walked(self):
        stream = Stream(None)
        stream.messages += [FENCE] * 100
        driver = self.driver(client=stream)
        await driver.read("k")
        stream.find = mock.Mock(wraps=stream.find)
        self.assertEqual(await driver.read("k"), "old")
        self.assertEqual(stream.find.call_count, 1)

    async def test_a_read_is_fresh_although_a_stale_node_names_the_last_value(self):
        for before, after in [(0, 0), (1, 0), (0, 1), (3, 3)]:
            stream = Stream(None)
            driver, find = self.driver(client=stream), stream.find
            stream.find = lambda **query: (find(next_by_subj=query["last_by_subj"])
                                           if "last_by_subj" in query else find(**query))
            for value in ("new", "newer"):
                await driver.read("k")
                stream.messages += [FENCE] * before + [(subject_of("k"), value)] + [FENCE] * after
                self.assertEqual(await driver.read("k"), value)

    async def test_a_read_shows_that_the_server_has_lost_a_value(self):
        for kept in (1, 20):  # the log is then shorter, or longer, than at the first read
            stream = Stream(None)
            stream.messages += [(subject_of("k"), "lost"), FENCE, FENCE]
            driver = self.driver(client=stream)
            self.assertEqual(await driver.read("k"), "lost")
            stream.messages[1:] = [FENCE] * kept
            self.assertEqual(await driver.read("k"), "old")

    async def test_a_new_leader_may_have_another_value_among_the_walked_fences(self):
        stream, monitor = Stream(None), Monitor({"leader": "n1", "replicas": [{}]})
        stream.writer, stream.may_have_new_leader = mock.Mock(), False
        stream.messages += [FENCE] * 5
        driver, find = self.driver(client=stream, monitor=monitor), stream.find
        stream.find = lambda **query: find(**query) if "seq" in query else find(seq=1)
        await driver.status()
        self.assertEqual(await driver.read("k"), "old")
        stream.messages[2] = (subject_of("k"), "new")
        monitor.cluster["leader"], driver.leader_known_at = "n3", 0.0
        await driver.status()
        self.assertEqual(await driver.read("k"), "new")

    async def test_the_bucket_is_created_again_once_its_leader_is_gone(self):
        monitor = Monitor({"leader": "n1", "replicas": [{}]})
        created = asyncio.Event()
        driver = self.driver(monitor=monitor, create_bucket=mock.AsyncMock(side_effect=created.set))
        driver.client.call = mock.AsyncMock(return_value={"error": {"err_code": 10059}})
        await driver.status()
        provider = asyncio.create_task(driver.provide_bucket())
        self.addCleanup(provider.cancel)
        await asyncio.sleep(0)
        self.assertFalse(created.is_set())
        monitor.cluster, driver.leader_known_at = {}, 0.0
        await driver.status()
        await asyncio.wait_for(created.wait(), 30)

    async def test_the_store_notices_each_change_of_a_block(self):
        def record(sequence, payload):
            size = RECORD.size + len(b"subject" + payload) + 8
            return RECORD.pack(size, sequence, 0, 7) + b"subject" + payload + bytes(8)
        one, two = record(1, b"a"), record(2, b"b")
        store, seen = Store(), []
        with tempfile.TemporaryDirectory() as folder:
            for content in (one, one + two[:-1], one + two, record(1, b"A") + two, one, b""):
                pathlib.Path(folder, "1.blk").write_bytes(content)
                seen.append(store.read(folder))
                self.assertEqual(seen[-1], Store().read(folder))
        self.assertEqual([sorted(hashes) for hashes in seen], [[1], [1], [1, 2], [1, 2], [1], []])
        self.assertNotEqual(seen[2][1], seen[3][1])
