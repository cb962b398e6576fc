# SPDX-License-Identifier: Apache-2.0
"""The bugs that can be planted in the toy server. Each replaces a part of it, and shows only a few
times after a fault. The class `SetLost` is the plant `set_lost`. With STRIKE=on_cue, a plant that
would wait for a failover strikes while the register `cue` is "on"."""
import os
import pathlib

from machine import REFUSED, Machine, Stream, error, keys_of
from node import Node
from storage import Journal

# For so long a client surely waits for its answer: two thirds of the soak's shortest timeout.
AWAITED_SECONDS = 0.1
ON_CUE = os.environ.get("STRIKE") == "on_cue"


def node_of(op):
    return op["id"].partition(".")[0]


class AfterFailover(Machine):
    """Each new leader may misbehave a few times. A single time may go unseen by any client."""
    CHANCES = 3

    def __init__(self):
        super().__init__()
        self.chances = 0

    def change_leader(self, record):
        super().change_leader(record)
        if len(self.done) > 10 and not ON_CUE:  # the first election is no failover
            self.chances = self.CHANCES
            self.fail_over()

    def write(self, op):
        super().write(op)
        if op["key"] == "cue":
            self.chances = self.CHANCES * (op["value"] == "on")
            if self.chances:
                self.fail_over()

    def fail_over(self):
        pass

    def is_awaited(self, op):
        return self.now - op["at"] < AWAITED_SECONDS

    def strikes(self, *ops):
        """Uses up a chance, unless the clients may have given up these requests."""
        strikes = self.chances > 0 and all(map(self.is_awaited, ops))
        self.chances -= strikes
        return strikes


# Sets and registers


class SetLost(AfterFailover):
    """A new leader lacks one element, which is old enough to have been acknowledged."""

    def __init__(self):
        super().__init__()
        self.adds = []

    def add(self, op):
        self.adds.append(op)
        return super().add(op)

    def fail_over(self):
        if len(self.adds) >= 10:
            op = self.adds.pop(-10)
            self.sets[op["key"]].remove(op["element"])


class SetResurrected(AfterFailover):
    """After a failover, the newest element that a node has shown is gone for one read."""

    def __init__(self):
        super().__init__()
        self.shown = {}  # by node and key

    def read_set(self, op):
        reply, place = super().read_set(op), (node_of(op), op["key"])
        if place in self.shown and op["client"] != "final" and self.strikes(op):
            reply["elements"].remove(self.shown[place])
        elif reply["elements"] and self.is_awaited(op):
            self.shown[place] = reply["elements"][0]
        return reply


class SetKeepsFailedAdd(AfterFailover):
    """A new leader refuses an add that has taken effect."""

    def add(self, op):
        super().add(op)
        return error(REFUSED, "the leader has changed") if self.strikes(op) else None


class SetDuplicated(AfterFailover):
    """A new leader takes a repeated add for a new one."""

    def add(self, op):
        if self.strikes(op):
            super().add(op)
        return super().add(op)


class CasRepeated(AfterFailover):
    """The same for a cas, whose second attempt is then refused."""

    def cas(self, op):
        if self.values.get(op["key"]) == op["from"] and self.strikes(op):
            super().cas(op)
        return super().cas(op)


class CasNeverCompares(AfterFailover):
    """A new leader swaps whatever the register holds."""
    CHANCES = 8  # a client may expect the value that a concurrent write is about to bring

    def cas(self, op):
        if self.values.get(op["key"]) != op["from"] and self.strikes(op):
            return self.write({**op, "value": op["to"]})
        return super().cas(op)


class WriteDropped(AfterFailover):
    """A new leader acknowledges the writes to one register without their effect, for a while."""
    CHANCES = 1000

    def write(self, op):
        if not (op["key"] == "k1" and self.strikes()):
            super().write(op)


class StaleValue(AfterFailover):
    """A new leader answers a read from a cache that is some writes old."""

    def read(self, op):
        changes = self.changes[op["key"]]
        if len(changes) > 6 and op["client"] != "final" and self.strikes(op):
            return {"value": changes[-6]["value"]}
        return super().read(op)


class ValueGarbled(AfterFailover):
    def read(self, op):
        value = self.values.get(op["key"])
        return {"value": "?" + value if value and self.strikes(op) else value}


class ReplicaEmptied(AfterFailover):
    """After a failover, n2 shows empty sets for good."""
    is_empty = False

    def fail_over(self):
        self.is_empty = True

    def read_set(self, op):
        return {"elements": []} if self.is_empty and node_of(op) == "n2" else super().read_set(op)


class SetsLag(AfterFailover):
    """After a failover, reads come from a cache that is a second old. The probe is not cached."""
    lags = False

    def __init__(self):
        super().__init__()
        self.written_at = {}  # by element or value

    def fail_over(self):
        self.lags = True

    def is_cached(self, key, item):
        return not self.lags or key in ("probe", "cue") or self.written_at[item] < self.now - 1

    def add(self, op):
        self.written_at[op["element"]] = self.now
        return super().add(op)

    def read_set(self, op):
        return {"elements": [one for one in self.sets[op["key"]] if self.is_cached(op["key"], one)]}


class ValuesLag(SetsLag):
    def write(self, op):
        self.written_at[op["value"]] = self.now
        return super().write(op)

    def read(self, op):
        values = [change["value"] for change in self.changes[op["key"]]
                  if self.is_cached(op["key"], change["value"])]
        return {"value": values[-1] if values else None}


class SetNeverWritten(Node):
    """A restarted node has taken the torn end of its journal for an element."""
    is_shown = False

    def reply(self, op, body):
        is_due = self.machine.values.get("cue") == "on" if ON_CUE else self.journal.size_at_start
        if is_due and body.get("elements") and not self.is_shown:
            self.is_shown = self.now - op["at"] < AWAITED_SECONDS
            body = {**body, "elements": [*body["elements"], body["elements"][0] + "#torn"]}
        super().reply(op, body)


class StaleReads(Node):
    """A node that is cut off, or has just started, answers reads from its own state."""

    def serve_without_leader(self, op):
        if op["type"] in ("read", "read_set") and (self.machine.term or self.journal.size_at_start):
            self.reply(op, self.machine.execute(op))
        else:
            super().serve_without_leader(op)


class Forgetful(Machine):
    """Undoes the adds and writes that the claim of a leader tells it to."""

    def __init__(self):
        super().__init__()
        self.undo = []

    def write(self, op):
        before = self.values.get(op["key"])
        self.undo.append(lambda: self.values.update({op["key"]: before}))
        return super().write(op)

    def add(self, op):
        self.undo.append(lambda: self.sets[op["key"]].remove(op["element"]))
        return super().add(op)

    def change_leader(self, record):
        super().change_leader(record)
        while len(self.undo) > record.get("keeps", len(self.undo)):
            self.undo.pop()()


class LostAtFailover(Node):
    """Replication is asynchronous: another leader lacks the last twelve writes."""
    machine_type = Forgetful

    def claim(self, term):
        writes = len(self.machine.undo)
        loses = self.machine.leader != self.name and writes > 12
        return {**super().claim(term), "keeps": writes - 12 * loses}


class LazyJournal(Journal):
    """Syncs late. A copy of its size, outside the state folder, tells whether it has lost data."""

    def __init__(self):
        super().__init__()
        self.copy = os.open(pathlib.Path(os.environ["CONFIG"], "size"), os.O_RDWR | os.O_CREAT)
        self.has_lost = int(os.read(self.copy, 15) or 0) > self.size_at_start
        self.unsynced = 0

    def sync(self):
        self.unsynced += 1
        if self.unsynced == 10:
            self.unsynced = 0
            super().sync()
        os.pwrite(self.copy, b"%15d" % os.fstat(self.file).st_size, 0)


class LostAtPowerLoss(Node):
    """A node that has lost the end of its journal, and leads before it has followed, lacks the last
    twelve writes."""
    machine_type, journal_type = Forgetful, LazyJournal

    def claim(self, term):
        writes = len(self.machine.undo)
        loses = self.journal.has_lost and self.heard_at < self.born and writes > 12
        return {**super().claim(term), "keeps": writes - 12 * loses}


# Transactions


class SharesSnapshot(AfterFailover):
    """A new leader runs two transactions on one snapshot, if `collide` says so."""

    def run_batch(self, batch):
        txns = [op for op in batch if op["type"] == "txn"] if self.chances else []
        for first, second in ((a, b) for a in txns for b in txns if a is not b):
            if self.collide(first, second) and self.strikes(first, second):
                self.done.update([first["id"], second["id"]])
                replies = {op["id"]: {"type": "txn_ok", **self.run_steps(op)}
                           for op in (first, second)}
                unseen = {element for _, _, element in first["txn"]}
                for step in replies[second["id"]]["txn"]:
                    if step[0] == "r":
                        step[2] = [element for element in step[2] if element not in unseen]
                return replies | super().run_batch([op for op in batch if op["id"] not in replies])
        return super().run_batch(batch)


class WriteSkew(SharesSnapshot):
    """Each reads a key to which only the other appends. Snapshot isolation allows that."""

    def collide(self, first, second):
        return (not keys_of(first, "append") & keys_of(second, "append")
                and keys_of(first, "r") & keys_of(second, "append")
                and keys_of(second, "r") & keys_of(first, "append"))


class LostUpdate(SharesSnapshot):
    """The second reads a key without the append of the first, and then appends to it."""

    def collide(self, first, second):
        appended, updated = set(), set()
        for verb, key, _ in second["txn"]:
            if verb == "append":
                appended.add(key)
            elif key in keys_of(first, "append"):
                if key in appended:
                    return False  # that would show as two orders of a list, and not as a cycle
                updated.add(key)
        return updated & appended


class StaleTransaction(AfterFailover):
    """A new leader runs a transaction that only reads on a snapshot from before its election."""

    def fail_over(self):
        self.snapshot = {key: list(elements) for key, elements in self.lists.items()}

    def run_steps(self, op):
        reply = super().run_steps(op)
        if self.chances and not keys_of(op, "append"):
            old = [[verb, key, self.snapshot.get(key, [])] for verb, key, _ in op["txn"]]
            # The latest appends may be concurrent, or may have no client that waits for them.
            behind = max(len(new[2]) - len(step[2]) for new, step in zip(reply["txn"], old))
            if behind >= 12 and self.strikes(op):
                return {"txn": old}
        return reply


class AbortedRead(AfterFailover):
    """A new leader keeps the appends of a transaction that it aborts."""

    def txn(self, op):
        reply = super().txn(op)
        if "code" in reply and self.strikes(op):
            self.run_steps(op)
        return reply


class AppendDropped(AfterFailover):
    """A new leader commits a transaction that only appends, without its effect."""

    def run_steps(self, op):
        if not keys_of(op, "r") and self.strikes(op):
            return {"txn": op["txn"]}
        return super().run_steps(op)


class ListGarbled(AfterFailover):
    def run_steps(self, op):
        reply = super().run_steps(op)
        if not keys_of(op, "append") and self.strikes(op):
            reply["txn"][0][2].insert(0, "garbage")
        return reply


# Locks


class LeaseEndsEarly(AfterFailover):
    """A new leader grants a lock whose lease has more than half of its time left."""
    CHANCES = 8  # most holders have asked for the release already

    def acquire(self, op):
        lease = self.leases.get(op["key"])
        if lease and 0.5 < (lease.until - self.now) / lease.ttl < 0.9 and self.strikes(op):
            del self.leases[op["key"]]
        return super().acquire(op)


class LeaseNeverEnds(AfterFailover):
    """A new leader loses the timer of one lease."""

    def expire(self, key):
        if all(lease.until < float("inf") for lease in self.leases.values()) and self.strikes():
            self.leases[key].until = float("inf")
        else:
            super().expire(key)


class TokenGoesBack(AfterFailover):
    """A new leader takes a token from an old copy of its counter."""

    def __init__(self):
        super().__init__()
        self.granted = {}

    def acquire(self, op):
        reply = super().acquire(op)
        if "token" in reply:
            earlier = self.granted.setdefault(op["key"], [])
            if len(earlier) > 1 and self.strikes(op):
                reply["token"] = self.leases[op["key"]].token = earlier[-1] - 1
            else:
                earlier.append(reply["token"])
        return reply


class OutdatedToken(AfterFailover):
    """A new leader checks that the lock of a fenced write is held, but not by whom."""

    def fenced_write(self, op):
        if op["key"] in self.leases and not self.holds(op) and self.strikes(op):
            return self.write(op)
        return super().fenced_write(op)


class ReleaseIgnoresOwner(AfterFailover):
    """A new leader frees a lock at the request of a former holder."""

    def release(self, op):
        if op["key"] in self.leases and not self.holds(op) and self.strikes(op):
            del self.leases[op["key"]]
            return None
        return super().release(op)


class ReleaseIgnored(AfterFailover):
    def release(self, op):
        return None if self.holds(op) and self.strikes(op) else super().release(op)


# Watches


class CountsFailovers(AfterFailover):
    """Its chances belong to the streams of its own node, so the nodes differ."""
    CHANCES = 1


class WrongStream(Stream):
    machine_type = CountsFailovers

    def __init__(self, machine, op):
        super().__init__(machine, op)
        self.has_delivered = False

    def fetch(self):
        events = super().fetch()
        if events:
            has_delivered, self.has_delivered = self.has_delivered, True
            if has_delivered:
                return self.in_the_middle(events)
            if self.after:
                return self.at_reconnection(events)
        return events

    def in_the_middle(self, events):
        return events

    def at_reconnection(self, events):
        return events

    def in_pairs(self, events, change):
        """Waits for a second event, so that the watcher gets both wrong ones in one answer."""
        if self.machine.chances and len(events) == 1:
            self.taken -= 1
            return []
        return change(*events[:2]) + events[2:] if self.machine.strikes() else events


class EventMissing(WrongStream):
    def in_the_middle(self, events):
        return self.in_pairs(events, lambda first, second: [second])


class EventRepeated(WrongStream):
    def in_the_middle(self, events):
        return events + events[-1:] if self.machine.strikes() else events


class EventsReordered(WrongStream):
    def in_the_middle(self, events):
        return self.in_pairs(events, lambda first, second: [second, first])


class WatchersDisagree(WrongStream):
    """One stream at a new leader has two writes under each other's revision."""

    def __init__(self, machine, op):
        super().__init__(machine, op)
        self.node = node_of(op)

    def in_the_middle(self, events):
        if self.node != self.machine.leader:
            return events
        return self.in_pairs(events, lambda first, second: [{**first, "value": second["value"]},
                                                            {**second, "value": first["value"]}])


class EventMissingAtReconnection(WrongStream):
    """A new stream begins one event too late."""

    def at_reconnection(self, events):
        return events[1:] if self.machine.strikes() else events


class EventRepeatedAtReconnection(WrongStream):
    """A new stream begins one event too early."""

    def at_reconnection(self, events):
        last = [event for event in self.changes if event["revision"] == self.after]
        return last + events if last and self.machine.strikes() else events


class DelaysAnEvent(AfterFailover):
    def __init__(self):
        super().__init__()
        self.late = set()  # revisions

    def write(self, op):
        super().write(op)
        if self.chances and op["key"] != "cue" and not self.late.intersection(
                event["revision"] for event in self.changes[op["key"]][-3:]) and self.strikes():
            self.late.add(self.revision)


class EventsReorderedAtReconnection(Stream):
    """An event overtakes another, the stream breaks, and the next one begins with the late event.
    Each stream alone is in order."""
    machine_type = DelaysAnEvent

    def fetch(self):
        events = []
        while self.taken < len(self.changes) and not self.is_broken:
            before, event = self.changes[self.taken - 1], self.changes[self.taken]
            overtakes = self.taken > 0 and before["revision"] in self.machine.late
            self.taken += 1
            if overtakes and event["revision"] == self.after:
                events.append(before)
            elif event["revision"] > self.after and event["revision"] not in self.machine.late:
                events.append(event)
                self.is_broken = overtakes
        return events


class StreamStalls(WrongStream):
    """After a failover a stream gets no more events, and no error. A new stream works."""
    has_stalled = False

    def fetch(self):
        return [] if self.has_stalled else super().fetch()

    def in_the_middle(self, events):
        self.has_stalled = self.machine.strikes()
        return [] if self.has_stalled else events


def node_with(plant, parts):
    part = parts[plant.title().replace("_", "")]
    if issubclass(part, Node):
        return part
    if issubclass(part, Machine):
        return type("Planted", (Node,), {"machine_type": part})
    return type("Planted", (Node,), {"machine_type": part.machine_type, "stream_type": part})
