# SPDX-License-Identifier: Apache-2.0
"""Reads the message blocks of a JetStream file store, without encryption or compression."""
import os
import struct
import zlib

RECORD = struct.Struct("<IQQH")  # its length, sequence number, time, and the subject's length
CHECKSUM_BYTES = 8
HAS_HEADERS = 1 << 31  # in the length
ERASED_OR_TOMBSTONE = 3 << 62  # in the sequence number


class Block:
    def __init__(self) -> None:
        self.parsed = b""
        self.hashes: dict[int, int] = {}  # by sequence number

    def update(self, content: bytes) -> None:
        """Parses only the new records, unless old bytes have changed. Stops at a record that is not
        whole, since the server may be writing it."""
        if not content.startswith(self.parsed):
            self.parsed, self.hashes = b"", {}
        start = len(self.parsed)
        while start + RECORD.size <= len(content):
            length, sequence, _, subject_length = RECORD.unpack_from(content, start)
            end = start + (length & ~HAS_HEADERS)
            payload = start + RECORD.size + subject_length
            if not payload + CHECKSUM_BYTES <= end <= len(content):
                break
            subject = content[start + RECORD.size:payload]
            if length & HAS_HEADERS:
                payload += 4 + int.from_bytes(content[payload:payload + 4], "little")
            if sequence and not sequence & ERASED_OR_TOMBSTONE:
                self.hashes[sequence] = zlib.crc32(
                    b"%d %s %s" % (sequence, subject, content[payload:end - CHECKSUM_BYTES]))
            start = end
        self.parsed = content[:start]


class Store:
    def __init__(self) -> None:
        self.blocks: dict[int, Block] = {}

    def read(self, folder: str) -> dict[int, int]:
        """By sequence number, a hash of that number and the message's subject and payload."""
        names = os.listdir(folder) if os.path.isdir(folder) else []
        numbers = sorted(int(name[:-4]) for name in names if name.endswith(".blk"))
        self.blocks = {number: self.blocks.get(number) or Block() for number in numbers}
        hashes: dict[int, int] = {}
        for number, block in self.blocks.items():
            with open(f"{folder}/{number}.blk", "rb", buffering=0) as file:
                block.update(file.read())
            hashes.update(block.hashes)
        return hashes
