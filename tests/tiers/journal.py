# SPDX-License-Identifier: Apache-2.0
"""Remembers how far a part has come, so that an interrupted run goes on where it stopped."""
import shutil
from pathlib import Path

PASSED, SKIPPED = "0", "77"


class Journal:
    def __init__(self, build: Path, part: str, source: str) -> None:
        """It holds only for one `source`: the state of the checkout, and the seed."""
        self.folder = build / "Testing/parts" / part
        self.ends = self.folder / "ends"  # written by note_end
        self.verdict_file = self.folder / "verdict"
        self.source = source

    def is_current(self) -> bool:
        file = self.folder / "source"
        return file.exists() and file.read_text() == self.source

    def verdict(self) -> str:
        """`passed` or `failed`, once all tests of the part have ended."""
        is_known = self.is_current() and self.verdict_file.exists()
        return self.verdict_file.read_text() if is_known else ""

    def clear(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)

    def begin(self) -> dict[str, bool]:
        """The tests that have ended in an interrupted run, and whether each has passed.

        A skipped test runs again, because only its output shows whether it had a cause."""
        if self.verdict() or not self.is_current():
            self.clear()
            self.folder.mkdir(parents=True)
            self.ends.touch()
            (self.folder / "source").write_text(self.source)
        notes = (line.partition(" ") for line in self.ends.read_text().splitlines())
        return {test: code == PASSED for code, _, test in notes if code != SKIPPED}

    def finish(self, has_passed: bool) -> None:
        self.verdict_file.write_text("passed" if has_passed else "failed")
