# SPDX-License-Identifier: Apache-2.0
"""Prints the CMake code that gives ctest its tests: those of the build, as the manifest says."""
import argparse
import dataclasses
import itertools
import os
import zlib
from collections.abc import Iterator
from pathlib import Path

import discovery
import manifest
from discovery import Test
from manifest import Row, Rows

SKIPPED = 77
# They need builds of their own, and a contributor should not wait an hour for what they find.
STARTS_FIRST = "sanitizers."
# Released versions select this tier with `-L suite`.
TIER_LABELS = {"default": "default;suite"}
Planned = tuple[Test, Row]


def row_for(test: Test, rows: Rows) -> Row:
    """A test that nobody has recorded yet runs by default, so it is never lost."""
    if test.is_unlisted:
        own = [row for row in rows.values() if row.name.startswith(test.name + ".")]
        if own:
            return min(own, key=lambda row: manifest.TIERS.index(row.tier))
    return manifest.row_of(test.name, rows) or Row("tests", "default", "busy", 1, 0, test.name)


def in_one_process(planned: list[Planned]) -> Iterator[Planned]:
    """Under ASan a program needs half a second to start, longer than most of its cases take."""
    def program_of(one: Planned) -> str:
        test, row = one
        return test.name.partition(".")[0] if test.gtest_case and row.tier == "quick" else ""

    for program, group in itertools.groupby(sorted(planned, key=program_of), program_of):
        members = list(group)
        if not program:
            yield from members
            continue
        first, row = members[0]
        cases = ":".join(test.gtest_case for test, _ in members)
        command = [first.command[0], f"--gtest_filter={cases}", "--gtest_brief=1"]
        seconds = sum(one.seconds for one in {row for _, row in members})
        yield (Test(program, first.folder, command, first.properties),
               dataclasses.replace(row, cases=1, seconds=seconds))


def quoted(words: list[str]) -> str:
    return " ".join(f"[==[{word}]==]" for word in words)


def entry(test: Test, row: Row, slots_per_core: int, is_sanitized: bool) -> str:
    seconds = row.seconds / max(row.cases, 1)
    is_in_real_time = row.load != "computes"
    properties = {
        "WORKING_DIRECTORY": test.folder,
        "LABELS": f"{TIER_LABELS.get(row.tier, row.tier)};{row.area}",
        "COST": seconds + 100_000 * test.name.startswith(STARTS_FIRST),
        "PROCESSORS": max(1, round(manifest.CORES[row.load] * slots_per_core)),
        "RUN_SERIAL": row.load == "alone" or (is_sanitized and is_in_real_time),
        # This only ends a test that hangs.
        "TIMEOUT": 7200 if row.tier == "all" or is_sanitized else 600,
        "SKIP_RETURN_CODE": SKIPPED,
    }
    if test.name.startswith(STARTS_FIRST):
        # Its build yields to all other tests, so it may last as long as the whole tier.
        properties["TIMEOUT"] = int(3 * manifest.budgets()["all"])
    if row.load == "busy":
        properties["RESOURCE_LOCK"] = "busy"
    if row.load == "waits":
        # ctest prefers a test that fits the free slots, so without a limit these would take all.
        lanes = len(os.sched_getaffinity(0)) + 1
        properties["RESOURCE_LOCK"] = f"waits_{zlib.crc32(test.name.encode()) % lanes}"
    if test.gtest_case:
        properties["SKIP_REGULAR_EXPRESSION"] = r"\[  SKIPPED \]"
    # A cluster in real time misses its deadlines if it has to wait for a core.
    command = test.command if is_in_real_time else ["nice", *test.command]
    words = [str(word) for pair in properties.items() for word in pair] + test.properties
    return (f"add_test({quoted([test.name, *command])})\n"
            f"set_tests_properties({quoted([test.name])} PROPERTIES {quoted(words)})")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("--configuration", default="", help="of ctest: 'all' adds that tier")
    parser.add_argument("--sanitizers", default="")
    options = parser.parse_args()
    rows = manifest.read()
    planned = [(test, row_for(test, rows)) for test in discovery.tests_of(options.build)]
    if "address" in options.sanitizers:
        planned = list(in_one_process(planned))
    slots_per_core = int(os.environ.get("SQUALL_SLOTS_PER_CORE", "1"))
    for test, row in planned:
        if row.tier != "all" or options.configuration.lower() == "all":
            print(entry(test, row, slots_per_core, bool(options.sanitizers)))


if __name__ == "__main__":
    main()
