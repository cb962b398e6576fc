# SPDX-License-Identifier: Apache-2.0
"""The subset of asyncio that the drivers of etcd and NATS use, for sys.modules["asyncio"].

A driver restarts with its server, several times in a simulated run of a few seconds, and importing
asyncio would double its startup time.
"""
import _socket
import builtins
import collections
import heapq
import itertools
import os
import select
import time
from collections.abc import Callable, Coroutine, Generator
from typing import IO, Any, Generic, TypeVar

T = TypeVar("T")
TimeoutError = builtins.TimeoutError
MAX_EVENTS = 32  # of one wait


def __getattr__(name: str) -> Any:
    raise AttributeError(f"lean_asyncio lacks {name}; remove it from the driver to use asyncio")


class CancelledError(BaseException):
    pass


class Task(Generic[T]):
    def __init__(self, work: Coroutine[Any, Any, T]) -> None:
        self.work = work
        self.is_ready = self.is_done = self.must_cancel = False
        self.cancels = 0  # without those that a timeout has taken back
        self.callbacks: list[Callable[[Task[T]], object]] = []
        self.wake()

    def wake(self) -> None:
        if not self.is_ready:
            self.is_ready = True
            loop.ready.append(self)

    def step(self) -> None:
        self.is_ready = False
        if self.is_done:  # it has cancelled itself in its last step
            return
        try:
            if self.must_cancel:
                self.must_cancel = False
                self.work.throw(CancelledError())
            else:
                self.work.send(None)
        except (StopIteration, CancelledError):
            self.is_done = True
            for callback in self.callbacks:
                callback(self)

    def cancel(self) -> None:
        self.cancels += 1
        self.must_cancel = True
        self.wake()

    def add_done_callback(self, callback: Callable[["Task[T]"], object]) -> None:
        self.callbacks.append(callback)


class Waiters(list[Task[Any]]):
    """Awaiting it suspends a task until the next wake()."""

    def __await__(self) -> Generator[None, None, None]:
        task = loop.current
        self.append(task)
        try:
            yield
        except CancelledError:
            if task in self:
                self.remove(task)
            raise

    def wake(self) -> None:
        for task in self:
            task.wake()
        self.clear()


class Future(Generic[T]):
    def __init__(self) -> None:
        self.outcome: tuple[T] | BaseException | None = None
        self.waiters = Waiters()

    def done(self) -> bool:
        return self.outcome is not None

    def set_result(self, result: T) -> None:
        self.outcome = (result,)
        self.waiters.wake()

    def set_exception(self, error: BaseException) -> None:
        self.outcome = error
        self.waiters.wake()

    def __await__(self) -> Generator[None, None, T]:
        while self.outcome is None:
            yield from self.waiters.__await__()
        if isinstance(self.outcome, BaseException):
            raise self.outcome
        return self.outcome[0]


class Event:
    def __init__(self) -> None:
        self.is_up = False
        self.waiters = Waiters()

    def set(self) -> None:
        self.is_up = True
        self.waiters.wake()

    def clear(self) -> None:
        self.is_up = False

    async def wait(self) -> bool:
        if not self.is_up:
            await self.waiters
        return True


class Lock:
    def __init__(self) -> None:
        self.is_held = False
        self.waiters = Waiters()

    async def __aenter__(self) -> None:
        while self.is_held:
            await self.waiters
        self.is_held = True

    async def __aexit__(self, *_: object) -> None:
        self.is_held = False
        self.waiters.wake()


class Queue(Generic[T]):
    def __init__(self) -> None:
        self.items: collections.deque[T] = collections.deque()
        self.waiters = Waiters()

    def put_nowait(self, item: T) -> None:
        self.items.append(item)
        self.waiters.wake()

    async def get(self) -> T:
        while not self.items:
            await self.waiters
        return self.items.popleft()


class Timeout:
    def __init__(self, seconds: float) -> None:
        self.seconds = seconds

    async def __aenter__(self) -> None:
        self.task = loop.current
        self.earlier_cancels = self.task.cancels
        self.timer = loop.call_later(self.seconds, self.task.cancel)

    async def __aexit__(self, kind: type | None, *_: object) -> None:
        if loop.callbacks.pop(self.timer, None) is None:  # it has expired
            self.task.cancels -= 1
            if kind is CancelledError and self.task.cancels <= self.earlier_cancels:
                raise TimeoutError


async def sleep(seconds: float) -> None:
    waiters = Waiters()
    loop.call_later(seconds, waiters.wake)
    await waiters


class Protocol:
    pass


class Pipe:
    max_size = 1 << 15  # of a read

    def __init__(self, descriptor: int, protocol: Any) -> None:
        self.descriptor, self.protocol = descriptor, protocol
        loop.watch(descriptor, 0, select.EPOLLIN, self.on_ready)

    def on_ready(self, _: int) -> None:
        if data := os.read(self.descriptor, self.max_size):
            self.protocol.data_received(data)
        else:
            loop.watch(self.descriptor, select.EPOLLIN, 0, self.on_ready)
            self.protocol.connection_lost(None)


class Stream:
    """A TCP connection: its reader, its writer and its transport. The simulator serves read and
    write faster than recv and send."""
    max_size = 1 << 15  # of a read

    def __init__(self, socket: _socket.socket, limit: int) -> None:
        self.socket, self.limit, self.transport = socket, limit, self
        self.received, self.unsent = bytearray(), bytearray()
        self.waiters = Waiters()  # for more bytes
        self.error: OSError | None = None
        self.has_ended = self.is_closed = False
        self.events = 0
        self.watch()

    def watch(self, wants_more: bool = False) -> None:
        """The server must notice a slow reader, so it buffers only twice the limit ahead."""
        reads = not self.has_ended and (
            len(self.received) <= 2 * self.limit or wants_more or self.waiters)
        events = (select.EPOLLIN if reads else 0) | (select.EPOLLOUT if self.unsent else 0)
        if events != self.events:
            loop.watch(self.socket.fileno(), self.events, events, self.on_ready)
            self.events = events
        if self.is_closed and not self.unsent:
            self.socket.close()

    def on_ready(self, events: int) -> None:
        try:
            if self.events & select.EPOLLIN and events != select.EPOLLOUT:
                data = os.read(self.socket.fileno(), self.max_size)
                self.received += data
                self.has_ended = not data
                self.waiters.wake()
            if self.unsent:
                del self.unsent[:os.write(self.socket.fileno(), self.unsent)]
        except BlockingIOError:
            pass
        except OSError as error:
            self.error = error
            self.unsent.clear()
            self.close()
        self.watch()

    def write(self, data: bytes) -> None:
        if not self.is_closed:
            self.unsent += data
            self.on_ready(select.EPOLLOUT)

    def close(self) -> None:
        self.has_ended = self.is_closed = True
        self.waiters.wake()
        self.watch()

    def is_closing(self) -> bool:
        return self.is_closed

    def at_eof(self) -> bool:
        return self.has_ended and not self.received

    async def more(self) -> None:
        if self.has_ended:
            raise self.error or EOFError("the connection has ended")
        if not self.events & select.EPOLLIN:
            self.watch(wants_more=True)
        await self.waiters

    def take(self, size: int) -> bytes:
        data = bytes(self.received[:size])
        del self.received[:size]
        if not self.events & select.EPOLLIN:
            self.watch()
        return data

    async def readuntil(self, separator: bytes) -> bytes:
        while (at := self.received.find(separator)) < 0:
            await self.more()
        return self.take(at + len(separator))

    async def readexactly(self, size: int) -> bytes:
        while len(self.received) < size:
            await self.more()
        return self.take(size)

    async def read(self) -> bytes:
        while not self.has_ended or self.error:
            await self.more()
        return self.take(len(self.received))


async def open_connection(address: str, port: int, limit: int) -> tuple[Stream, Stream]:
    socket = _socket.socket(_socket.AF_INET, _socket.SOCK_STREAM | _socket.SOCK_NONBLOCK)
    try:
        socket.setsockopt(_socket.IPPROTO_TCP, _socket.TCP_NODELAY, 1)
        try:
            socket.connect((address, port))
        except BlockingIOError:
            await loop.writable(socket.fileno())
            if error := socket.getsockopt(_socket.SOL_SOCKET, _socket.SO_ERROR):
                raise OSError(error, os.strerror(error)) from None
    except BaseException:
        socket.close()
        raise
    stream = Stream(socket, limit)
    return stream, stream


class Loop:
    create_future = Future
    current: Task[Any]

    def __init__(self) -> None:
        self.ready: collections.deque[Task[Any]] = collections.deque()
        self.epoll = select.epoll()
        self.handlers: dict[int, Callable[[int], None]] = {}  # by descriptor
        self.numbers = itertools.count()
        self.timers: list[tuple[float, int]] = []  # a heap of deadlines and numbers
        self.callbacks: dict[int, Callable[[], None]] = {}  # of the timers that are pending

    def watch(self, descriptor: int, old: int, new: int, handler: Callable[[int], None]) -> None:
        """Changes the events of a descriptor."""
        if new == 0:
            self.epoll.unregister(descriptor)
            del self.handlers[descriptor]
        elif old != 0:
            self.epoll.modify(descriptor, new)
        else:
            self.epoll.register(descriptor, new)
            self.handlers[descriptor] = handler

    async def writable(self, descriptor: int) -> None:
        waiters = Waiters()
        self.watch(descriptor, 0, select.EPOLLOUT, lambda _: waiters.wake())
        try:
            await waiters
        finally:
            self.watch(descriptor, select.EPOLLOUT, 0, lambda _: None)

    async def connect_read_pipe(self, make: Callable[[], T], pipe: IO[str]) -> tuple[Pipe, T]:
        protocol = make()
        return Pipe(pipe.fileno(), protocol), protocol

    def call_later(self, seconds: float, callback: Callable[[], None]) -> int:
        number = next(self.numbers)
        heapq.heappush(self.timers, (time.monotonic() + seconds, number))
        self.callbacks[number] = callback
        return number

    def wait(self) -> None:
        while self.timers and self.timers[0][1] not in self.callbacks:
            heapq.heappop(self.timers)
        seconds = max(self.timers[0][0] - time.monotonic(), 0) if self.timers else None
        for descriptor, events in self.epoll.poll(seconds, MAX_EVENTS):
            self.handlers[descriptor](events)
        now = time.monotonic()
        while self.timers and self.timers[0][0] <= now:
            if callback := self.callbacks.pop(heapq.heappop(self.timers)[1], None):
                callback()

    def run(self, work: Coroutine[Any, Any, None]) -> None:
        """An exception in any task ends it."""
        main = Task(work)
        while not main.is_done:
            if self.ready:
                self.current = self.ready.popleft()
                self.current.step()
            else:
                self.wait()


def get_running_loop() -> Loop:
    return loop


loop = Loop()
run, create_task, timeout = loop.run, Task, Timeout
StreamReader = StreamWriter = BaseTransport = Stream
