# SPDX-License-Identifier: Apache-2.0
"""usage: witness.py NAME ADDRESS PEER=ADDRESS,...

A server that only reports what it sees, as lines of JSON: its clocks from the first instruction on,
the result of each socket and file call, and its signals. It does all of that for a while before it
is ready, as a server does that recovers."""
import errno
import itertools
import json
import os
import signal
import socket
import struct
import sys
import threading
import time

FIRST_DATE = time.time()
NAME, ADDRESS = sys.argv[1:3]
PEERS = dict(one.split("=") for one in sys.argv[3].split(","))
PEERS.pop(NAME, None)
READY, DATAGRAMS, READ, UNREAD = range(7000, 7004)
FAREWELLS = 7005
# The first part is larger than a window. Nagle's algorithm holds back the second.
LAST_WORDS = [bytes(range(250)) * 400, b"goodbye"]
PERIOD, TICKS_UNTIL_READY = 0.01, 40
DURABLE = b"durable " * 64
greeted_ports = set()
has_used_disk, has_looked_up, is_ready = threading.Event(), threading.Event(), threading.Event()


def report(what, **fields):
    line = json.dumps({"what": what, "starts": not is_ready.is_set(), **fields})
    os.write(1, line.encode() + b"\n")


def result_of(call):
    try:
        call()
    except socket.gaierror:
        return "no_address"
    except OSError as error:
        return errno.errorcode.get(error.errno, "timeout")
    return "ok"


def again_and_again(work, period=PERIOD):
    def loop():
        while True:
            work()
            time.sleep(period)
    threading.Thread(target=loop, daemon=True).start()


def content_of(name):
    if not os.path.exists(name):
        return None
    with open(name, "rb") as file:
        return file.read()


def write(name, data, sync):
    descriptor = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    try:
        while data:
            data = data[os.write(descriptor, data):]
        if sync:
            os.fsync(descriptor)
    finally:
        os.close(descriptor)


def recover():
    """`log` is synced after each write. `cache` gets a byte before each of those, but no sync."""
    durable, log, cache = map(content_of, ("durable", "log", "cache"))
    files = ("empty" if durable is None else "damaged" if durable != DURABLE
             else "kept" if len(cache or b"") >= len(log or b"") else "synced")
    report("start", files=files, date=FIRST_DATE)
    for name in ("durable", "log", "cache") if files != "kept" else ():
        result_of(lambda: os.remove(name))
        result_of(lambda: write(name, DURABLE if name == "durable" else b"", True))


def use_disk():
    began = time.monotonic()
    result = result_of(lambda: (write("cache", b"c", False), write("log", b"l", True)))
    report("disk", result=result, took=time.monotonic() - began)
    has_used_disk.set()


def look_up():
    for peer in PEERS:  # as bytes, since a text makes Python import the large codec for IDNA
        report("lookup", result=result_of(lambda: socket.gethostbyname(peer.encode())))
    has_looked_up.set()


def exchange_datagrams():
    own = socket.socket(type=socket.SOCK_DGRAM)
    own.bind((ADDRESS, DATAGRAMS))
    numbers = itertools.count()

    def send():
        sent = {"number": next(numbers), "date": time.time(),
                "is_greeted": greeted_ports == {READ, UNREAD}, "is_ready": is_ready.is_set()}
        for address in PEERS.values():
            result_of(lambda: own.sendto(json.dumps(sent).encode(), (address, DATAGRAMS)))

    def receive():
        got = json.loads(own.recv(1000))
        report("datagram", number=got["number"], late=time.time() - got["date"],
               is_greeted=got["is_greeted"], is_ready=got["is_ready"])

    again_and_again(send)
    again_and_again(receive, 0)


def accept(port, reads):
    listener = socket.create_server((ADDRESS, port))
    kept = []

    def take():
        kept.append(listener.accept()[0])
        result_of(lambda: kept[-1].recv(100, 0 if reads else socket.MSG_PEEK))
        greeted_ports.add(port)
        report("greeted")

    again_and_again(take, 0)


def stay_connected(peer, port):
    """Sends a greeting, and reports how the connection ends."""
    def connect():
        with socket.socket() as connection:
            connection.settimeout(0.1)
            if result_of(lambda: connection.connect((PEERS[peer], port))) != "ok":
                return
            connection.settimeout(None)
            result = result_of(lambda: (connection.sendall(b"hello"), connection.recv(1)))
            report("closed", is_read=port == READ,
                   result="EOF" if result == "ok" else result)

    again_and_again(connect)


def say_farewell(ways):
    """Once there is a file `go`, writes its last words to a connection for each way to end one."""
    listener = socket.create_server((ADDRESS, FAREWELLS))
    links = {}
    for _ in ways:
        link = listener.accept()[0]
        way = link.recv(100, socket.MSG_PEEK).decode()
        if "unread" not in way:
            link.recv(100)
        links[way] = link
    while not os.path.exists("go"):
        time.sleep(PERIOD)
    for way, link in links.items():
        link.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 200_000)
        for part in LAST_WORDS:
            link.sendall(part)
        if "linger" in way:
            link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        if "shutdown" in way:
            link.shutdown(socket.SHUT_WR)
        if "close" in way:
            link.close()
    report("said")
    write("said", b"", False)
    threading.Event().wait()


def hear_farewell(way):
    while True:
        link = socket.socket()
        if result_of(lambda: link.connect((PEERS["n1"], FAREWELLS))) == "ok":
            break
        link.close()
        time.sleep(PERIOD)
    link.sendall(way.encode())
    parts = []
    result = result_of(lambda: parts.extend(iter(lambda: link.recv(65536), b"")))
    is_whole = b"".join(parts) == b"".join(LAST_WORDS)
    report("heard", way=way, result=result if result != "ok" else "EOF" if is_whole else "cut")


def exchange_farewells(ways):
    if "n1" not in PEERS:
        return say_farewell(ways)
    hearers = [threading.Thread(target=hear_farewell, args=[way], daemon=True) for way in ways]
    for hearer in hearers:
        hearer.start()
    for hearer in hearers:
        hearer.join()
    while True:
        report("all_heard")
        time.sleep(PERIOD)


def on_signal(number, _):
    report("signal", name=signal.Signals(number).name)
    if number == signal.SIGTERM:
        os._exit(0)


def main():
    for number in signal.SIGTERM, signal.SIGCONT:
        signal.signal(number, on_signal)
    threading.Thread(target=lambda: (recover(), again_and_again(use_disk)), daemon=True).start()
    exchange_datagrams()
    for port in READ, UNREAD:
        accept(port, port == READ)
        if "n1" in PEERS:
            stay_connected("n1", port)
    if os.environ.get("FAREWELLS"):
        ways = os.environ["FAREWELLS"].split(",")
        threading.Thread(target=exchange_farewells, args=[ways], daemon=True).start()
    if os.environ.get("LOOKUPS"):
        again_and_again(look_up, 5 * PERIOD)
        has_looked_up.wait()
    # The start must have a report of each activity, however long its first call takes.
    has_used_disk.wait()
    with socket.socket() as ready:
        for tick in itertools.count():
            before = time.monotonic()
            time.sleep(PERIOD)
            report("tick", took=time.monotonic() - before)
            if tick == TICKS_UNTIL_READY:
                ready.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                ready.bind((ADDRESS, READY))
                is_ready.set()
                ready.listen()


main()
