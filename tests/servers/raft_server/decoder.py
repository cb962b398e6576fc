# SPDX-License-Identifier: Apache-2.0
"""The external decoder of raft_server's traffic: see docs/reference/wire.md.

A frame is its length, the envelope of proxy/wire/envelope.h, and a message as
node/protocol/message_codec.h encodes it.
"""
import collections
import json
import struct
import sys
import zlib

LENGTH_BYTES, ENVELOPE_BYTES = 4, 56
NOOP, CONFIGURATION = 1, 2


class Fields:
    def __init__(self, data):
        self.data, self.offset = data, 0

    def take(self, layout):
        values = struct.unpack_from("<" + layout, self.data, self.offset)
        self.offset += struct.calcsize("<" + layout)
        return values

    def count(self):
        return self.take("I")[0]

    def text(self):
        return self.take(f"{self.count()}s")[0]

    def nodes(self):
        return [f"n{number}" for number in self.take(f"{self.count()}Q")]


def change_of(configuration):
    """The text is such as "voters=1,2,3 old=1,2 learners=4"."""
    lists = dict(part.split("=") for part in configuration.split())
    if "old" in lists:
        return {"change": "unknown"}
    return {"change": "set", "nodes": [f"n{number}" for number in lists["voters"].split(",")]}


def entry(fields):
    term, kind = fields.take("QB")
    content = b"" if kind == NOOP else fields.text()
    change = change_of(content.decode()) if kind == CONFIGURATION else {}
    return {"term": term, "digest": f"{kind} {len(content)} {zlib.crc32(content)}", **change}


def request_vote(fields):
    term, index, log_term, is_pre_vote, _ = fields.take("3Q2?")
    return dict(type="pre_vote" if is_pre_vote else "request_vote", term=term, log_index=index,
                log_term=log_term)


def request_vote_reply(fields):
    term, _, granted, is_pre_vote = fields.take("2Q2?")
    return dict(type="pre_vote_reply" if is_pre_vote else "request_vote_reply", term=term,
                success=granted)


def append_entries(fields):
    term, index, log_term = fields.take("3Q")
    entries = [entry(fields) for _ in range(fields.count())]
    commit_index, _ = fields.take("2Q")
    return dict(type="append_entries", term=term, log_index=index, log_term=log_term,
                entries=entries, commit_index=commit_index)


def append_entries_reply(fields):
    term, _, previous_index, success, match_index, *_ = fields.take("3Q?4Q")
    had_no_entries = success and match_index == previous_index
    return dict(type="heartbeat_reply" if had_no_entries else "append_entries_reply", term=term,
                success=success, log_index=match_index if success else None)


def install_snapshot(fields):
    term, index, log_term = fields.take("3Q")
    voters, old_voters, _ = fields.nodes(), fields.nodes(), fields.nodes()
    fields.take("2Q")  # the size and the offset
    fields.text()  # the chunk
    fields.take("Q")  # the round
    # No single list describes the voters of a joint configuration.
    return dict(type="install_snapshot", term=term, log_index=index, log_term=log_term,
                voters=None if old_voters else voters)


def install_snapshot_reply(fields):
    """Only the reply to the last chunk promises anything."""
    term, _, index, _, installed, _ = fields.take("4Q?Q")
    return dict(type="install_snapshot_reply", term=term, success=installed,
                log_index=index if installed else None)


def timeout_now(fields):
    return dict(type="timeout_now", term=fields.take("Q")[0])


def read_index(fields):
    term, read = fields.take("2Q")
    return dict(type="read_index", term=term, read=str(read))


def read_index_reply(fields):
    term, _, read, granted, index = fields.take("3Q?Q")
    return dict(type="read_index_reply", term=term, read=str(read), success=granted,
                log_index=index if granted else None)


# In the order of raft::Message.
READERS = (request_vote, request_vote_reply, append_entries, append_entries_reply,
           install_snapshot, install_snapshot_reply, timeout_now, read_index, read_index_reply)


def message_in(frame):
    """An exception ends the run with a harness error, so a changed format cannot go unnoticed."""
    fields = Fields(frame[ENVELOPE_BYTES:])
    _, tag = fields.take("2B")
    message = READERS[tag](fields)
    if fields.offset != len(fields.data):
        raise ValueError(f"{message['type']} has more fields than this decoder knows")
    return message


def take_frames(unread):
    while len(unread) >= LENGTH_BYTES:
        end = LENGTH_BYTES + int.from_bytes(unread[:LENGTH_BYTES], "little")
        if len(unread) < end:
            return
        yield unread[LENGTH_BYTES:end]
        del unread[:end]


def main():
    streams = collections.defaultdict(bytearray)  # only the end that has connected sends
    for line in sys.stdin:
        piece = json.loads(line)
        for connection in piece["closed"]:
            streams.pop(connection, None)
        unread = streams[piece["connection"]]
        unread += bytes.fromhex(piece["hex"])
        lines = [json.dumps(message_in(frame)) + "\n" for frame in take_frames(unread)]
        print("".join(lines), flush=True)


if __name__ == "__main__":
    main()
