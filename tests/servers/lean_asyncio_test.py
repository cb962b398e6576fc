# SPDX-License-Identifier: Apache-2.0
"""The drivers' own event loop beside asyncio: each case must give the same result on both."""
import asyncio
import contextlib
import os
import re
import socket
import struct
import sys
import threading
import unittest

from kit import ROOT

ADAPTERS = ROOT / "node/adapters"
sys.path.insert(0, str(ADAPTERS))
import lean_asyncio  # noqa: E402

BIG = bytes(range(256)) * (1 << 16)  # more than the buffers of a connection hold


def gives(expected):
    def decorate(case):
        def test(self):
            for aio in (asyncio, lean_asyncio):
                async def main():
                    results.append(await case(aio))
                results = []
                aio.run(main())
                self.assertEqual(results, [expected], aio.__name__)
        return test
    return decorate


async def outcome(work):
    try:
        return await work
    except (TimeoutError, ConnectionError) as error:
        return type(error)
    except EOFError:
        return EOFError


async def within(aio, seconds, work):
    async with aio.timeout(seconds):
        return await work


async def started(aio, work):
    """The task of `work`, once that waits, and an event for its end."""
    task, ended = aio.create_task(work), aio.Event()
    task.add_done_callback(lambda _: ended.set())
    await aio.sleep(0)
    return task, ended


@contextlib.asynccontextmanager
async def connected(aio, limit=1 << 16):
    with socket.create_server(("127.0.0.1", 0)) as server:
        reader, writer = await aio.open_connection(*server.getsockname(), limit=limit)
        with server.accept()[0] as peer:
            yield reader, writer, peer
        writer.close()


class LeanAsyncio(unittest.TestCase):
    def test_it_has_each_name_that_its_drivers_use(self):
        files = [*ADAPTERS.glob("etcd/*.py"), *ADAPTERS.glob("nats/*.py")]
        used = set(re.findall(r"\basyncio\.(\w+)", "".join(file.read_text() for file in files)))
        self.assertIn("timeout", used)
        self.assertEqual(used - vars(lean_asyncio).keys(), set())
        with self.assertRaisesRegex(AttributeError, "lacks gather"):
            lean_asyncio.gather

    @gives([TimeoutError, True, TimeoutError])
    async def test_a_timeout_ends_only_its_own_block(aio):
        event = aio.Event()
        first = await outcome(within(aio, 0, event.wait()))
        event.set()
        second = await within(aio, 0, event.wait())
        await aio.sleep(0)
        return [first, second, await within(aio, 60, outcome(within(aio, 0, aio.sleep(60))))]

    @gives(("escaped", TimeoutError))
    async def test_the_outer_of_two_expired_timeouts_wins(aio):
        with contextlib.suppress(TimeoutError):
            return await within(aio, 0, outcome(within(aio, 0, aio.sleep(60))))
        return "escaped", await outcome(within(aio, 0, aio.sleep(60)))

    @gives((["cleaned up"], "item"))
    async def test_a_cancelled_task_cleans_up_and_takes_no_item(aio):
        queue, seen = aio.Queue(), []

        async def take():
            try:
                seen.append(await outcome(within(aio, 60, queue.get())))
            finally:
                seen.append("cleaned up")
        task, ended = await started(aio, take())
        queue.put_nowait("item")
        task.cancel()
        await ended.wait()
        task.cancel()
        return seen, await queue.get()

    @gives(True)
    async def test_a_waiter_sees_an_event_that_is_cleared_at_once(aio):
        event = aio.Event()
        _, ended = await started(aio, event.wait())
        event.set()
        event.clear()
        return await ended.wait()

    @gives([1, 1, 2, 2, 3, 3])
    async def test_a_lock_has_one_holder(aio):
        lock, seen = aio.Lock(), []

        async def hold(number):
            async with lock:
                seen.append(number)
                await aio.sleep(0)
                seen.append(number)
        tasks = [aio.create_task(hold(number)) for number in (1, 2, 3)]
        while len(seen) < 2 * len(tasks):
            await aio.sleep(0)
        return seen

    @gives([None, ConnectionResetError])
    async def test_a_future_has_a_result_or_an_error(aio):
        futures, seen = [aio.get_running_loop().create_future() for _ in range(2)], []

        async def collect():
            seen.extend([await outcome(future) for future in futures])
        _, ended = await started(aio, collect())
        futures[0].set_result(None)
        futures[1].set_exception(ConnectionResetError())
        await ended.wait()
        return seen

    @gives(ConnectionRefusedError)
    async def test_a_closed_port_refuses(aio):
        with socket.socket() as bound:
            bound.bind(("127.0.0.1", 0))
            return await outcome(aio.open_connection(*bound.getsockname(), limit=64))

    @gives([TimeoutError, b"head\r\n", b"bo", False, EOFError, True])
    async def test_a_message_may_come_in_parts_or_end_early(aio):
        async with connected(aio) as (reader, _, peer):
            peer.sendall(b"head\r")
            seen = [await outcome(within(aio, 0, reader.readuntil(b"\r\n")))]
            peer.sendall(b"\nbo")
            seen += [await reader.readuntil(b"\r\n"), await reader.readexactly(2), reader.at_eof()]
            peer.close()
            return [*seen, await outcome(reader.readexactly(2)), reader.at_eof()]

    @gives((ConnectionResetError, True))
    async def test_a_reset_is_no_end_of_the_message(aio):
        async with connected(aio) as (reader, writer, peer):
            peer.sendall(b"part")
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            peer.close()
            return await outcome(reader.read()), writer.is_closing()

    @gives(True)
    async def test_all_that_was_written_arrives_once_despite_a_close(aio):
        async with connected(aio) as (_, writer, peer):
            writer.write(BIG)
            writer.write(b"end")
            writer.close()
            parts = []
            thread = threading.Thread(target=parts.extend,
                                      args=[iter(lambda: peer.recv(1 << 20), b"")])
            thread.start()
            while thread.is_alive():
                await aio.sleep(0)
            return b"".join(parts) == BIG + b"end"

    @gives((True, True))
    async def test_a_reader_that_does_not_read_blocks_its_peer(aio):
        async with connected(aio, limit=64) as (reader, _, peer):
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 16)
            sent = 0
            for _ in range(1000):
                with contextlib.suppress(BlockingIOError):
                    sent += peer.send(memoryview(BIG)[sent:], socket.MSG_DONTWAIT)
                await aio.sleep(0)
            peer.close()
            return sent < len(BIG) // 2, await reader.readexactly(sent) == BIG[:sent]

    @gives(b"one\ntwo")
    async def test_a_pipe_is_read_to_its_end(aio):
        class Collector(aio.Protocol):
            data, ended = b"", aio.Event()

            def data_received(self, data):
                self.data += data

            def connection_lost(self, _):
                self.ended.set()
        reader, writer = os.pipe()
        os.write(writer, b"one\ntwo")
        os.close(writer)
        with open(reader) as pipe:
            _, collector = await aio.get_running_loop().connect_read_pipe(Collector, pipe)
            await collector.ended.wait()
        return collector.data
