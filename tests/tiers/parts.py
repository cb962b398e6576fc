# SPDX-License-Identifier: Apache-2.0
"""Divides the tier `all` into parts, and chooses those that CI runs for a commit."""
import hashlib
import itertools

from discovery import Test

# A hash of its name puts a test into one of these, so a new test moves no other.
NUMBERED = ("1", "2", "3", "4", "5")
# These need builds of their own.
NAMED = ("gallery", "asan", "asan_on_processes", "asan_units", "tsan", "fuzz")
PARTS = ("default", *NUMBERED, *NAMED)
# The parts under ASan are too long for a slice.
SLICES = (*((part,) for part in NUMBERED), ("gallery",), ("tsan", "fuzz"))
PAUSE_SECONDS = 3600


def part_of(test: Test) -> str:
    if test.tier != "all":
        return "default"
    if test.part and test.part not in NAMED:
        raise SystemExit(f"{test.name}: the part '{test.part}' is none of {', '.join(NAMED)}")
    digest = hashlib.sha256(test.name.encode()).digest()
    return test.part or NUMBERED[int.from_bytes(digest[:4]) % len(NUMBERED)]


def slice_after(commit_times: list[int]) -> tuple[str, ...]:
    """The slice moves on by one with each pause in the history.

    git does not record where a submission ends, and a count of commits would jump by the size of
    each submission, and so miss some slices for long. But CI takes most of an hour, so a pause lies
    between two submissions. The slice also stays the same while a developer fixes what it found."""
    pauses = sum(later - earlier >= PAUSE_SECONDS
                 for earlier, later in itertools.pairwise(sorted(commit_times)))
    return SLICES[pauses % len(SLICES)]
