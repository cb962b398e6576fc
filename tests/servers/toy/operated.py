# SPDX-License-Identifier: Apache-2.0
"""The toy server with OPERATED=yes: it reports its replica, deletes keys, compacts its history,
takes snapshots and notifies watchers of progress. The plants below need these abilities."""
import collections
import json
import os
import signal
import time
import zlib

from machine import REQUESTS, Machine, Stream
from node import Node

REQUESTS.add("delete")


class AuditedMachine(Machine):
    """It counts each client's requests. No request reads the counts, so no client can see them."""

    def __init__(self):
        super().__init__()
        self.audit = collections.Counter()

    def execute(self, op):
        self.count(op)
        return super().execute(op)

    def count(self, op):
        self.audit[op["client"]] += 1

    def delete(self, op):
        if self.values.pop(op["key"], None) is None:
            return None
        self.revision += 1
        self.changes[op["key"]].append({"revision": self.revision, "deleted": True})
        return {"revision": self.revision}

    def digest(self):
        sizes = {key: len(elements) for key, elements in self.sets.items() if elements}
        content = [self.values, self.audit, sizes]
        return f"{zlib.crc32(json.dumps(content, sort_keys=True).encode()):08x}"


class ProgressStream(Stream):
    wants_progress = False

    def fetch(self):
        events = super().fetch()
        if self.wants_progress and self.machine.revision >= self.after:
            self.wants_progress = False
            return self.with_progress(events, {"revision": self.machine.revision, "progress": True})
        return events

    def with_progress(self, events, progress):
        return [*events, progress]


class Operated(Node):
    machine_type, stream_type = AuditedMachine, ProgressStream
    compacted = 0  # the first revision that a new stream can get

    def serve(self, op):
        if op["type"] == "replica":
            self.reply(op, {"type": "replica_ok", "position": self.ledger.position,
                            "digest": self.machine.digest()})
        elif op["type"] == "action":
            getattr(self, op["name"])()
            self.reply(op, {"type": "action_ok"})
        else:
            super().serve(op)

    def compact(self):
        self.compacted = self.machine.revision

    def snapshot(self):
        """Rebuilds the counts from the ledger, as a snapshot from a peer would."""
        machine, ledger = AuditedMachine(), type(self.ledger)(f"/proc/self/fd/{self.ledger.file}")
        for record in ledger.read_until(self.ledger.position):
            machine.apply(record)
        os.close(ledger.file)
        self.machine.audit = machine.audit

    def watch(self, op):
        stream = self.streams.get(op["client"])
        is_new = stream is None or stream.number != op["stream"]
        if is_new and op["after"] + 1 < self.compacted:
            return self.reply(op, {"type": "watch_ok", "events": [], "compacted": self.compacted})
        super().watch(op)
        self.streams[op["client"]].wants_progress |= op.get("progress", False)


# Divergences that no client can see


class LagAware(Operated):
    """Calls `after_lag` when it hears of a leader again, while the cluster serves."""

    def follow(self, end):
        if end > self.ledger.position and self.machine.audit and not self.knows_leader():
            self.after_lag()
        super().follow(end)


class EntrySkipped(LagAware):
    """A node that catches up does not count one request."""

    def after_lag(self):
        self.machine.audit[min(self.machine.audit)] -= 1


class HealedBySnapshot(EntrySkipped):
    """A snapshot repairs that 0.7 s later, so a comparison at the end would see nothing."""
    heals_at = float("inf")

    def after_lag(self):
        super().after_lag()
        self.heals_at = min(self.heals_at, self.now + 0.7)

    def tick(self):
        if self.now > self.heals_at:
            self.heals_at = float("inf")
            self.snapshot()
        super().tick()


class ReplayedTwice(Operated):
    """A restarted node counts the first request of its log twice."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.repeats = self.journal.size_at_start > 0

    def follow(self, end):
        super().follow(end)
        if self.repeats and self.machine.audit:
            self.repeats = False
            self.machine.audit[next(iter(self.machine.audit))] += 1


class SnapshotDropsEntry(Operated):
    """The snapshot that an operator asks for lacks one client."""

    def snapshot(self):
        super().snapshot()
        self.machine.audit.pop(min(self.machine.audit, default=None), None)


class StampsFailovers(AuditedMachine):
    def change_leader(self, record):
        super().change_leader(record)
        if self.audit:
            self.audit["last failover"] = time.monotonic_ns()


class LocalClockInState(Operated):
    """Applying an entry is not deterministic."""
    machine_type = StampsFailovers


# Watches, elections and maintenance


class DeleteLostAtCompaction(Operated):
    """A stream that starts at the compacted revision lacks a delete there."""

    def answer_polls(self):
        for stream in self.streams.values():
            pending = stream.changes[stream.taken:]
            if {"revision": self.compacted, "deleted": True} in pending:
                stream.after = max(stream.after, self.compacted)
        super().answer_polls()


class Overtaking(ProgressStream):
    def with_progress(self, events, progress):
        return [progress, *events]


class EarlyProgress(Operated):
    stream_type = Overtaking


class Lagging(ProgressStream):
    def with_progress(self, events, progress):
        return [*events, {**progress, "revision": max(1, progress["revision"] - 5)}]


class ProgressGoesBack(Operated):
    stream_type = Lagging


class ReplicaWithheld(Operated):
    def serve(self, op):
        if op["type"] != "replica" or self.name != "n2":
            super().serve(op)


class ReplicaStuck(Operated):
    """n2 keeps reporting the first replica that had any content."""
    first = None

    def reply(self, op, body):
        if op["type"] == "replica" and self.name == "n2" and body["position"]:
            body = self.first = self.first or body
        super().reply(op, body)


class TermReused(Operated):
    """It reports every term as the first one."""

    def reply(self, op, body):
        super().reply(op, {**body, "term": 1} if op["type"] == "status" else body)


class CrashesWhileDraining(Operated):
    def run(self):
        signal.signal(signal.SIGTERM, lambda *_: os.abort())
        super().run()


def node_with(plant):
    return globals()[plant.title().replace("_", "")] if plant else Operated
