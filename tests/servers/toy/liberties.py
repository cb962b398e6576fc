# SPDX-License-Identifier: Apache-2.0
"""A correct toy server that takes every liberty of its promise: `PLANT=liberties PROMISE=weak` or
`PROMISE=weakest`. toy.yaml lists those promises."""
import copy
import os

from machine import Stream, keys_of
from plants import LazyJournal, StaleReads, WriteSkew

IS_WEAKEST = os.environ["PROMISE"] == "weakest"
LOST_BATCHES, LAGGING_BATCHES = 6, 10


class State:
    """The machine after one batch. Sets, lists and changes only grow, so their sizes are enough."""

    def __init__(self, machine):
        self.revision, self.values = machine.revision, dict(machine.values)
        self.leases = {key: copy.copy(lease) for key, lease in machine.leases.items()}
        self.sizes = {name: {key: len(items) for key, items in getattr(machine, name).items()}
                      for name in ("changes", "sets", "lists")}

    def items(self, machine, name, key):
        return getattr(machine, name)[key][:self.sizes[name].get(key, 0)]

    def restore(self, machine):
        machine.revision, machine.values = self.revision, dict(self.values)
        machine.leases = {key: copy.copy(lease) for key, lease in self.leases.items()}
        for name, sizes in self.sizes.items():
            for key, items in getattr(machine, name).items():
                del items[sizes.get(key, 0):]


class LiberalMachine(WriteSkew):
    """Reads lag, and a new leader may lack the last batches. The weakest one also repeats writes,
    and runs transactions on one snapshot."""
    CHANCES = 12

    def __init__(self):
        super().__init__()
        self.states = [State(self)]

    def run_batch(self, batch):
        replies = super().run_batch(batch)
        self.states = [*self.states[-LAGGING_BATCHES:], State(self)]
        return replies

    def change_leader(self, record):
        if record["loses"]:
            self.states = self.states[:-LOST_BATCHES] or self.states[:1]
            self.states[-1].restore(self)
        super().change_leader(record)

    def collide(self, first, second):
        return IS_WEAKEST and super().collide(first, second)

    def execute(self, op):
        if IS_WEAKEST and not op["type"].startswith("read") and self.strikes(op):
            super().execute(op)
        return super().execute(op)

    def old_state(self, key):
        """Each key has its own lag, and the probe has none."""
        return self.states[-1 if key == "probe" else ord(key[-1]) % len(self.states)]

    def read(self, op):
        return {"value": self.old_state(op["key"]).values.get(op["key"])}

    def read_set(self, op):
        return {"elements": self.old_state(op["key"]).items(self, "sets", op["key"])}

    def txn(self, op):
        if keys_of(op, "append"):
            return super().txn(op)
        return {"txn": [[verb, key, self.states[0].items(self, "lists", key)]
                        for verb, key, _ in op["txn"]]}


class LiberalStream(Stream):
    """The weakest one begins an event too early. The other one merges events."""

    def __init__(self, machine, op):
        super().__init__(machine, {**op, "after": max(0, op["after"] - IS_WEAKEST)})

    def fetch(self):
        return super().fetch() if IS_WEAKEST else super().fetch()[-1:]


class Liberties(StaleReads):
    machine_type, stream_type, journal_type = LiberalMachine, LiberalStream, LazyJournal

    def claim(self, term):
        has_lost_power = self.journal.has_lost and self.heard_at < self.born
        fails_over = IS_WEAKEST and self.machine.leader not in (None, self.name)
        return {**super().claim(term), "loses": has_lost_power or fails_over}
