# SPDX-License-Identifier: Apache-2.0
"""The reference node as people write it for Maelstrom: it reports nothing and has its own timing.

usage: plain.py SECONDS [truncates]
Elections take SECONDS to twice as long. With `truncates`, a follower deletes the entries after
those of an AppendEntries although they do not conflict.
"""
import sys

from raft import Raft, serve

LEAST_US = float(sys.argv[1]) * 1e6


class Plain(Raft):
    def __init__(self, init):
        super().__init__({**init, "squall": {"election_timeout_min_us": LEAST_US,
                                             "election_timeout_max_us": 2 * LEAST_US,
                                             "heartbeat_interval_us": LEAST_US / 3}})

    def send(self, dest, **body):
        if dest != "squall" and body["type"] != "accepted":
            body.pop("log_index", None)
            super().send(dest, **body)


class Truncates(Plain):
    def on_append_entries(self, m):
        fits = m["prev"] < len(self.log) and self.log[m["prev"]]["term"] == m["prev_term"]
        end = m["prev"] + len(m["entries"]) + 1
        if fits and end < len(self.log):
            del self.log[end:]
            self.persist(end)
        super().on_append_entries(m)


serve(Truncates if "truncates" in sys.argv else Plain)
