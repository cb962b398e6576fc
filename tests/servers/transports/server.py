# SPDX-License-Identifier: Apache-2.0
"""usage: server.py ADDRESS PEER,PEER... FRAMING ENCODING CLIENTS

The Raft of the shipped example, behind the transports and client protocols that ../designs lacks.
Its peers use port 7001, and its clients port 7002. QUIRK is gzip (between the peers), spins,
thread_dies or local_reads.
"""
import asyncio
import gzip
import json
import os
import pathlib
import sys
import threading
import urllib.parse

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "node/adapters/example"))
from example_raft import Raft  # noqa: E402

NAME, PEERS, FRAMING, ENCODING, CLIENTS = sys.argv[1:]
QUIRK = os.environ.get("QUIRK")
METHODS = {"RequestVote": "Vote", "AppendEntries": "Append"}  # with the start of their types' names
TAGS = [f"{start}{end}" for start in METHODS.values() for end in ("Request", "Reply")]
if ENCODING == "protobuf":
    import example_server
if ENCODING == "msgpack":
    import msgpack


def encode(kind, fields):
    if ENCODING == "protobuf":
        return example_server.encode(f".example.{kind}", fields)
    data = msgpack.packb(fields) if ENCODING == "msgpack" else json.dumps(fields).encode()
    return gzip.compress(data) if QUIRK == "gzip" else data


def decode(kind, data):
    if ENCODING == "protobuf":
        return example_server.decode(f".example.{kind}", data)
    data = gzip.decompress(data) if QUIRK == "gzip" else data
    return msgpack.unpackb(data) if ENCODING == "msgpack" else json.loads(data)


async def read_http(reader):
    """Returns the words of the first line, and the body. Without a length, it ends at the close."""
    first, *headers = (await reader.readuntil(b"\r\n\r\n")).decode().split("\r\n")
    sizes = [int(one.split(":")[1]) for one in headers if one.lower().startswith("content-length")]
    if first.startswith("HTTP") and not sizes:
        return first.split(), await reader.read()
    return first.split(), await reader.readexactly(sizes[0] if sizes else 0)


def framed(kind, fields):
    data = encode(kind, fields)
    if FRAMING == "http" and kind.endswith("Reply"):
        return b"HTTP/1.0 200 OK\r\n\r\n" + data
    if FRAMING == "http":
        return f"POST /raft/{kind} HTTP/1.1\r\nContent-Length: {len(data)}\r\n\r\n".encode() + data
    return bytes([TAGS.index(kind)]) + len(data).to_bytes(4, "big") + data


async def read_frame(reader, expected=None):
    """Returns the type and the fields."""
    if FRAMING == "http":
        words, data = await read_http(reader)
        kind = expected or words[1].split("/")[-1]
        return kind, decode(kind, data)
    head = await reader.readexactly(5)
    data = await reader.readexactly(int.from_bytes(head[1:], "big"))
    return TAGS[head[0]], decode(TAGS[head[0]], data)


class Sockets:
    """With HTTP, each call has a connection of its own."""

    def __init__(self):
        self.idle = {}

    async def call(self, peer, method, request):
        reader, writer = self.idle.pop(peer, None) or await asyncio.open_connection(
            peer, 7001, limit=1 << 26)
        try:
            writer.write(framed(METHODS[method] + "Request", request))
            _, reply = await read_frame(reader, METHODS[method] + "Reply")
            if FRAMING != "http":
                self.idle[peer] = reader, writer
            return reply
        finally:
            if self.idle.get(peer) != (reader, writer):
                writer.close()

    async def listen(self):
        async def serve(reader, writer):
            while True:
                kind, request = await read_frame(reader)
                method = "RequestVote" if kind == "VoteRequest" else "AppendEntries"
                reply = await raft.handle(method, request)
                writer.write(framed(METHODS[method] + "Reply", reply))
                if FRAMING == "http":
                    return

        await asyncio.start_server(closing(serve), "0.0.0.0", 7001, limit=1 << 26)


class GrpcStreams:
    """Each peer and method has one stream, for as long as its calls succeed."""

    def __init__(self):
        import grpc
        self.grpc = grpc
        backoff = [(f"grpc.{one}_reconnect_backoff_ms", 100) for one in ("initial", "min", "max")]
        self.channels = {peer: grpc.aio.insecure_channel(f"{peer}:7001", backoff)
                         for peer in PEERS.split(",")}
        self.idle = {}

    async def call(self, peer, method, request):
        stream = self.idle.pop((peer, method), None) or self.channels[peer].stream_stream(
            f"/example.Raft/{method}")()
        try:
            await stream.write(encode(METHODS[method] + "Request", request))
            data = await stream.read()
            if data is self.grpc.aio.EOF:
                raise EOFError
            self.idle[peer, method] = stream
            return decode(METHODS[method] + "Reply", data)
        except (self.grpc.RpcError, asyncio.InvalidStateError) as error:
            raise OSError(error) from error
        finally:
            if self.idle.get((peer, method)) is not stream:
                stream.cancel()

    async def listen(self):
        def handler(method):
            async def serve(requests, _context):
                async for data in requests:
                    reply = await raft.handle(method, decode(METHODS[method] + "Request", data))
                    yield encode(METHODS[method] + "Reply", reply)
            return self.grpc.stream_stream_rpc_method_handler(serve)

        self.server = self.grpc.aio.server()
        self.server.add_generic_rpc_handlers([self.grpc.method_handlers_generic_handler(
            "example.Raft", {method: handler(method) for method in METHODS})])
        self.server.add_insecure_port("0.0.0.0:7001")
        await self.server.start()


def closing(serve):
    async def serve_and_close(reader, writer):
        try:
            await serve(reader, writer)
        except (OSError, EOFError):
            pass
        finally:
            writer.close()
    return serve_and_close


async def perform(method, key, value=""):
    if QUIRK == "local_reads" and method == "Get":
        return {"value": raft.store.get(key, "")}
    return await raft.handle(method, {"key": key, "value": value})


async def serve_http(reader, writer):
    (verb, path, _), body = await read_http(reader)
    reply = await perform(verb.title(), urllib.parse.unquote(path[1:]), body.decode())
    status = 503 if "error" in reply else 404 if reply.get("value") == "" else 200
    writer.write(f"HTTP/1.0 {status} X\r\n\r\n{json.dumps(reply)}".encode())


async def serve_redis(reader, writer):
    words = []
    for _ in range(int((await reader.readuntil())[1:])):
        size = int((await reader.readuntil())[1:])
        words.append((await reader.readexactly(size + 2))[:-2].decode())
    reply = await perform("Get" if words[0] == "GET" else "Put", *words[1:])
    value = reply.get("value", "OK")
    text = f"${len(value)}\r\n{value}" if value else "$-1"
    writer.write(f"{'-' + reply['error'] if 'error' in reply else text}\r\n".encode())


async def serve_line(reader, writer):
    reply = await perform(*(await reader.readuntil()).decode().split())
    writer.write(f"{reply.get('error') or 'OK ' + reply.get('value', '')}\n".encode())


async def serve_frame(reader, _writer):
    """It answers on a connection of its own."""
    size = int.from_bytes(await reader.readexactly(4), "big")
    request = json.loads(await reader.readexactly(size))
    data = json.dumps(await perform(*request["command"])).encode()
    _, writer = await asyncio.open_connection("127.0.0.1", request["reply_to"])
    writer.write(len(data).to_bytes(4, "big") + data)
    writer.close()


def spin():
    while True:
        pass


async def main():
    global raft
    peers = GrpcStreams() if FRAMING == "grpc" else Sockets()
    raft = Raft(NAME, PEERS.split(","), peers.call)
    await peers.listen()
    await asyncio.start_server(closing(globals()[f"serve_{CLIENTS}"]), "0.0.0.0", 7002,
                               limit=1 << 26)
    if QUIRK == "spins":
        threading.Thread(target=spin, daemon=True).start()
    if QUIRK == "thread_dies":
        threading.Thread(target=lambda: {}["next_index"]).start()
    await raft.run()

asyncio.run(main())
