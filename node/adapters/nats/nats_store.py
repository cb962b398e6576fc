# SPDX-License-Identifier: Apache-2.0
"""Reads the message blocks of a JetStream file store, without encryption or compression."""
import os
import struct
from collections.abc import Iterator

Content = tuple[bytes, bytes]  # the subject and payload of a message

RECORD = struct.Struct("<IQQH")  # its length, sequence number, time, and the subject's length
CHECKSUM_BYTES = 8
HAS_HEADERS = 1 << 31  # in the length
ERASED_OR_TOMBSTONE = 3 << 62  # in the sequence number


def records_of(block: bytes) -> Iterator[tuple[int, Content]]:
    """Stops at a record that is not whole, since the server may be writing it."""
    start = 0
    while start + RECORD.size <= len(block):
        length, sequence, _, subject_length = RECORD.unpack_from(block, start)
        end = start + (length & ~HAS_HEADERS)
        payload = start + RECORD.size + subject_length
        if not payload + CHECKSUM_BYTES <= end <= len(block):
            return
        subject = block[start + RECORD.size:payload]
        if length & HAS_HEADERS:
            payload += 4 + int.from_bytes(block[payload:payload + 4], "little")
        if sequence and not sequence & ERASED_OR_TOMBSTONE:
            yield sequence, (subject, block[payload:end - CHECKSUM_BYTES])
        start = end


def stored_messages(folder: str) -> dict[int, Content]:
    """By sequence number."""
    names = os.listdir(folder) if os.path.isdir(folder) else []
    messages: dict[int, Content] = {}
    for number in sorted(int(name[:-4]) for name in names if name.endswith(".blk")):
        with open(f"{folder}/{number}.blk", "rb", buffering=0) as block:
            messages.update(records_of(block.read()))
    return messages
