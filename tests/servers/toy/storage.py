# SPDX-License-Identifier: Apache-2.0
"""The files of a toy node."""
import json
import os


class Ledger:
    """The log that all nodes share, in place of replication. No fault reaches it.

    The kernel orders the appends, so no node holds a lock while it is paused."""

    def __init__(self, path):
        self.file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND, 0o644)
        self.position = 0

    def append(self, record):
        # The first line break ends a record that a kill has torn.
        os.write(self.file, f"\n{json.dumps(record)}\n".encode())

    def end(self):
        return os.lseek(self.file, 0, os.SEEK_END)

    def read_until(self, end):
        """Yields each new record. `position` is then the end of that record."""
        if end <= self.position:
            return
        for line in os.pread(self.file, end - self.position, self.position).split(b"\n")[:-1]:
            self.position += len(line) + 1
            try:
                record = line and json.loads(line)
            except ValueError:
                continue
            if record:
                yield record


class Journal:
    """The positions in the ledger that a node has reached, in its state folder. A node syncs it
    before it acknowledges, and ends if that fails, so disk faults have their usual effects."""

    def __init__(self):
        self.file = os.open("journal", os.O_RDWR | os.O_CREAT | os.O_APPEND, 0o644)
        self.size_at_start = os.fstat(self.file).st_size
        self.position = 0

    def note(self, position):
        if position > self.position:
            self.position = position
            os.write(self.file, b"%15d\n" % position)
            self.sync()

    def sync(self):
        os.fdatasync(self.file)
