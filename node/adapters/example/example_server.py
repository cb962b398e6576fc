# SPDX-License-Identifier: Apache-2.0
"""usage: example_server.py ADDRESS PEER,PEER...

Serves example_raft.py to its peers and clients with gRPC, on port 7000.
"""
import asyncio
import functools
import os
import subprocess
import sys
from typing import Any

import grpc  # type: ignore
from google.protobuf import descriptor_pb2, message_factory  # type: ignore

from example_raft import Message, Raft

PORT = 7000
# By default, gRPC waits up to two minutes before it dials a restarted peer again.
BACKOFF = [(f"grpc.{limit}_reconnect_backoff_ms", 100) for limit in ("initial", "min", "max")]


def compile_proto() -> Any:
    """A project with a build step would generate its stubs there."""
    compiled = subprocess.check_output(
        ["protoc", "-I", os.path.dirname(os.path.abspath(__file__)), "example.proto",
         "--descriptor_set_out=/dev/stdout"])
    return descriptor_pb2.FileDescriptorSet.FromString(compiled).file[0]


PROTO = compile_proto()
CLASSES = message_factory.GetMessages([PROTO])


def as_dict(message: Any) -> Message:
    fields = {field.name: getattr(message, field.name) for field in message.DESCRIPTOR.fields}
    if "entries" in fields:
        fields["entries"] = [as_dict(entry) for entry in message.entries]
    return fields


def encode(type_name: str, fields: Message) -> Any:
    return CLASSES[type_name[1:]](**fields).SerializeToString()


def decode(type_name: str, data: bytes) -> Message:
    return as_dict(CLASSES[type_name[1:]].FromString(data))


async def main(name: str, peers: list[str]) -> None:
    channels = {peer: grpc.aio.insecure_channel(f"{peer}:{PORT}", BACKOFF) for peer in peers}
    methods = {method.name: method for service in PROTO.service for method in service.method}

    async def call(peer: str, method: str, request: Message) -> Message:
        stub = channels[peer].unary_unary(f"/example.Raft/{method}")
        try:
            reply = await stub(encode(methods[method].input_type, request))
        except grpc.RpcError as error:
            raise OSError(error) from error
        return decode(methods[method].output_type, reply)

    async def handle(method: Any, request: bytes, _context: object) -> Any:
        reply = await raft.handle(method.name, decode(method.input_type, request))
        return encode(method.output_type, reply)

    raft = Raft(name, peers, call)
    server = grpc.aio.server()
    for service in PROTO.service:
        handlers = {method.name: grpc.unary_unary_rpc_method_handler(
            functools.partial(handle, method)) for method in service.method}
        server.add_generic_rpc_handlers(
            [grpc.method_handlers_generic_handler(f"example.{service.name}", handlers)])
    server.add_insecure_port(f"0.0.0.0:{PORT}")
    await server.start()
    await raft.run()


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], [peer for peer in sys.argv[2].split(",") if peer]))
